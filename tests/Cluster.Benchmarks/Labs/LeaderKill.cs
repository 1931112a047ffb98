using System.Diagnostics;
using Cluster.Api.V1;
using Cluster.Rpc;
using Grpc.Core;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Labs;

/// <summary>Kills the leader and measures how long nothing can be changed: until one of the others acknowledges a write.</summary>
internal sealed class LeaderKill(BenchmarkLab lab, IReadOnlyList<string> managers) : IAsyncDisposable
{
    private static readonly TimeSpan LimitOfCall = TimeSpan.FromSeconds(1), Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>For the one that was killed before: connected to all, its log complete.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, RpcChannel> _channels = managers.ToDictionary(
        manager => manager, manager => new RpcChannel(new RpcChannelOptions { Address = RpcAddress.Unix(BenchmarkLab.SocketOf(manager)) }),
        StringComparer.Ordinal);

    /// <returns>The time from the signal to the answer. The killed one is back then.</returns>
    public async Task<TimeSpan> RunAsync(CancellationToken ct)
    {
        await WholeAsync(ct);
        await Task.Delay(Calm, TimeProvider.System, ct);
        string leader = await WholeAsync(ct);
        using CancellationTokenSource answered = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using Process daemon = BenchmarkLab.DaemonOf(leader);
        long begin = TimeProvider.System.GetTimestamp();
        daemon.Kill();
        Task<TimeSpan>[] writers =
            [.. managers.Where(manager => manager != leader).Select(manager => WriteAsync(_channels[manager], begin, answered.Token))];
        TimeSpan elapsed = await await Task.WhenAny(writers);
        await answered.CancelAsync();
        await Task.WhenAll(writers).ContinueWith(_ => { }, TaskScheduler.Default); // the other one may have been cancelled
        await daemon.WaitForExitAsync(ct);
        await lab.RunAsync(["start", leader], ct);
        return elapsed;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (RpcChannel channel in _channels.Values) await channel.DisposeAsync();
    }

    /// <summary>Waits until every manager is there and one leads.</summary>
    private async Task<string> WholeAsync(CancellationToken ct)
    {
        while (true)
        {
            try
            {
                ControlClient control = new(_channels[managers[0]]);
                List<Node> ready = [];
                foreach (string manager in managers)
                {
                    Node node = (await control.GetNodeAsync(new GetNodeRequest { Node = manager }, Options(ct))).Node;
                    if (node.Manager is not null && node.Status.State == NodeState.Ready) ready.Add(node);
                }

                if (ready.Count == managers.Count && ready.FirstOrDefault(node => node.Leader) is { } leader) return leader.Spec.Name;
            }
            catch (RpcException) when (!ct.IsCancellationRequested)
            {
                // No leader yet.
            }

            await Task.Delay(Pause, TimeProvider.System, ct);
        }
    }

    private static async Task<TimeSpan> WriteAsync(RpcChannel channel, long begin, CancellationToken ct)
    {
        string requestId = MeasuredService.NewRequestId();
        ServiceSpec spec = new() { Name = "written-" + requestId, Replicas = 0, Container = new ContainerSpec { Image = "lab/web:1" } };
        while (true)
        {
            try
            {
                await new ControlClient(channel).CreateServiceAsync(new CreateServiceRequest { RequestId = requestId, Spec = spec }, Options(ct));
                return TimeProvider.System.GetElapsedTime(begin);
            }
            catch (RpcException) when (!ct.IsCancellationRequested)
            {
                await Task.Delay(Pause, TimeProvider.System, ct);
            }
        }
    }

    private static CallOptions Options(CancellationToken ct) =>
        new(deadline: (TimeProvider.System.GetUtcNow() + LimitOfCall).UtcDateTime, cancellationToken: ct);
}
