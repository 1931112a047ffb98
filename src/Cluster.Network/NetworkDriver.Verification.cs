using Cluster.Agent.Hosting;
using Cluster.Network.Ipvs;
using Cluster.Network.Namespaces;
using Cluster.Network.Verification;

namespace Cluster.Network;

/// <summary>Says what the kernel has of this plane, on the node and in the namespaces of tasks and networks.</summary>
public sealed partial class BridgeNetworkPlane
{
    private static readonly TimeSpan PatienceForPicture = TimeSpan.FromSeconds(20);

    private async Task<KernelPicture> ReadKernelAsync(CancellationToken ct)
    {
        HashSet<string> lines = [.. (_ipvs?.Services() ?? []).Select(Describe)];
        lines.UnionWith(await KernelPicture.ReadAsync("node", line => KernelPicture.IsOurs(line, _options.BridgeName), ct));
        foreach ((string kind, NamespaceStore namespaces) in new[]
        {
            ("task", _namespaces), ("network", _overlays.Namespaces), ("network", _bridges.Namespaces),
        })
        {
            foreach (string name in namespaces.List()) lines.UnionWith(await ReadAsync(namespaces, kind, name, ct));
        }

        return new KernelPicture(lines);
    }

    /// <summary>A container that may change its network may have filled it with things: they hold up nobody else.</summary>
    private async Task<IReadOnlyList<string>> ReadAsync(NamespaceStore namespaces, string kind, string name, CancellationToken ct)
    {
        using CancellationTokenSource patience = new(PatienceForPicture, _options.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, patience.Token);
        try
        {
            return await await namespaces.RunAsync(name, () => KernelPicture.ReadAsync($"{kind} {name}", static _ => true, either.Token));
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return [$"{kind} {name}: more than can be looked at"];
        }
        catch (IOException e) when (e is not MissingProgramException)
        {
            return [$"{kind} {name}: {e.Message}"];
        }
    }

    private static string Describe(IpvsService service) =>
        $"node: IPVS {service.Mark} to {string.Join(' ', service.Destinations.Select(destination => destination.ToString()))}";
}
