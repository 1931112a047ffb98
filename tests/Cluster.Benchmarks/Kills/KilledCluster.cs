using System.Diagnostics;
using System.Globalization;
using Cluster.Api.V1;
using Cluster.Benchmarks.Labs;
using Cluster.Rpc;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Kills;

/// <summary>Three managers of deploy/lab; a key is a service without replicas.</summary>
internal sealed class KilledCluster(BenchmarkLab lab) : IKilledGroup
{
    private static readonly string[] Hosts = ["m1", "m2", "m3"];
    private static readonly TimeSpan LimitOfCall = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly List<RpcChannel> _channels = [.. Hosts.Select(BenchmarkLab.ChannelTo)];
    private string _leader = Hosts[0];
    private int _next;

    public string Name => "cluster";

    public async Task PutAsync(string key, CancellationToken ct)
    {
        CreateServiceRequest request = new()
        {
            RequestId = MeasuredService.NewRequestId(),
            Spec = new ServiceSpec { Name = key, Replicas = 0, Container = new ContainerSpec { Image = "lab/web:1" } },
        };
        await Any().CreateServiceAsync(request, Options(ct));
    }

    public void KillAll()
    {
        List<Process> daemons = [.. Hosts.Select(BenchmarkLab.DaemonOf)];
        foreach (Process daemon in daemons) daemon.Kill();
        foreach (Process daemon in daemons)
        {
            daemon.WaitForExit();
            daemon.Dispose();
        }
    }

    public async Task StartAsync(CancellationToken ct)
    {
        string last = _leader;
        foreach (string host in Hosts.Where(host => host != last)) await lab.RunAsync(["start", host], ct);
        _leader = await FindLeaderAsync(ct);
        await lab.RunAsync(["start", last], ct);
    }

    public async Task<IReadOnlyList<string>> KeysAsync(CancellationToken ct) => [.. (await ServicesAsync(ct)).Select(service => service.Spec.Name)];

    public async Task DeleteAllAsync(CancellationToken ct)
    {
        foreach (Service service in await ServicesAsync(ct))
        {
            string requestId = MeasuredService.NewRequestId();
            await UntilAnsweredAsync(
                async () => await Any().RemoveServiceAsync(new RemoveServiceRequest { RequestId = requestId, ServiceId = service.Id }, Options(ct)),
                ct);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (RpcChannel channel in _channels) await channel.DisposeAsync();
        await lab.DisposeAsync();
    }

    private async Task<string> FindLeaderAsync(CancellationToken ct)
    {
        while (true)
        {
            ListNodesResponse listed = await UntilAnsweredAsync(async () => await Any().ListNodesAsync(new ListNodesRequest(), Options(ct)), ct);
            if (listed.Nodes.FirstOrDefault(node => node.Leader) is { } leader) return leader.Spec.Name;
            await Task.Delay(Pause, TimeProvider.System, ct);
        }
    }

    private async Task<List<Service>> ServicesAsync(CancellationToken ct)
    {
        List<Service> services = [];
        string after = "";
        do
        {
            string from = after;
            ListServicesResponse page = await UntilAnsweredAsync(
                async () => await Any().ListServicesAsync(new ListServicesRequest { AfterServiceId = from }, Options(ct)), ct);
            services.AddRange(page.Services);
            after = page.NextAfterServiceId;
        }
        while (after.Length > 0);
        return services;
    }

    private static async Task<T> UntilAnsweredAsync<T>(Func<Task<T>> call, CancellationToken ct)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (RpcException) when (!ct.IsCancellationRequested)
            {
                await Task.Delay(Pause, TimeProvider.System, ct);
            }
        }
    }

    private Api.V1.Control.ControlClient Any() => new(_channels[(Interlocked.Increment(ref _next) & int.MaxValue) % _channels.Count]);

    private static CallOptions Options(CancellationToken ct) =>
        new(deadline: (TimeProvider.System.GetUtcNow() + LimitOfCall).UtcDateTime, cancellationToken: ct);
}
