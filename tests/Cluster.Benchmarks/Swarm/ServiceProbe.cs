using System.Net;
using Cluster.Benchmarks.Labs;
using static System.FormattableString;

namespace Cluster.Benchmarks.Swarm;

/// <summary>
/// Observes the service as its clients do, without asking a manager. A replica counts when a container on the overlay
/// network finds it in DNS and gets a response with the wanted version from it.
/// </summary>
internal sealed class ServiceProbe(NamespaceClient overlay, NamespaceClient? outside) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    public static async Task<ServiceProbe> StartAsync(int clientProcess, bool useRoutingMesh)
    {
        NamespaceClient overlay = await NamespaceClient.StartAsync(Invariant($"/proc/{clientProcess}/ns/net"));
        NamespaceClient? outside = useRoutingMesh ? await NamespaceClient.StartAsync(BenchmarkLab.LanFile) : null;
        return new ServiceProbe(overlay, outside);
    }

    /// <summary>Returns when every replica has responded, and then the published port of every host.</summary>
    public async Task WaitForAsync(ServiceState wanted, CancellationToken ct)
    {
        Dictionary<IPAddress, string> responses = [];
        await Poll.UntilAsync(
            $"{wanted.Replicas} replicas respond with {wanted.Version}",
            Interval,
            async () => await CountReplicasAsync(responses, wanted.Version, ct) >= wanted.Replicas,
            ct
        );
        if (outside is not null)
        {
            await Task.WhenAll(
                wanted.Hosts.Select(host => WaitForPublishedPortAsync(outside, host, wanted.Version, ct))
            );
        }
    }

    public void Dispose()
    {
        overlay.Dispose();
        outside?.Dispose();
    }

    private static bool HasVersion(string? response, string version) =>
        response is not null && response.StartsWith($"{version} ", StringComparison.Ordinal);

    private static Task WaitForPublishedPortAsync(
        NamespaceClient client,
        string host,
        string version,
        CancellationToken ct
    )
    {
        IPEndPoint port = new(BenchmarkLab.AddressOf(host), WebService.PublishedPort);
        return Poll.UntilAsync(
            $"the published port of {host} responds with {version}",
            Interval,
            async () => HasVersion(await client.TryGetAsync(port, WebService.InstancePath, ct), version),
            ct
        );
    }

    /// <summary>
    /// Updates the latest response of each address, with few requests because the products share the CPUs with them.
    /// </summary>
    private async Task<int> CountReplicasAsync(
        Dictionary<IPAddress, string> responses,
        string version,
        CancellationToken ct
    )
    {
        List<IPAddress> listed = await overlay.TryResolveAsync($"tasks.{WebService.Name}", ct);
        if (listed.Count == 0)
        {
            return 0;
        }

        foreach (IPAddress removed in responses.Keys.Except(listed).ToArray())
        {
            responses.Remove(removed);
        }

        IEnumerable<IPAddress> unknown = listed.Where(address => !responses.ContainsKey(address));

        // A task may take over an address between two queries. Watching one old address is enough: none may remain.
        IEnumerable<IPAddress> outdated = responses.Keys.Where(address => !HasVersion(responses[address], version));
        IPAddress[] asked = [.. unknown, .. outdated.Take(1)];
        string?[] bodies = await Task.WhenAll(
            asked.Select(address =>
                overlay.TryGetAsync(new IPEndPoint(address, WebService.TargetPort), WebService.InstancePath, ct)
            )
        );
        foreach ((IPAddress address, string? body) in asked.Zip(bodies))
        {
            if (body is not null)
            {
                responses[address] = body;
            }
        }

        return responses.Values.Where(body => HasVersion(body, version)).Distinct().Count();
    }
}
