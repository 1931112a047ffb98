using System.Diagnostics;
using Cluster.Agent.Standalone;
using Cluster.Daemon.Wiring;
using Cluster.DockerApi;
using Cluster.Metrics;
using Cluster.Node;
using Cluster.Proxy.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Daemon.Metrics;

/// <summary>
/// Collects this node's metrics on each scrape, from the process and from each running role. Nothing is kept between
/// scrapes.
/// </summary>
internal sealed partial class NodeMetrics(
    NodeHost host, DaemonRoles roles, StandaloneContainers containers, ConnectionCounts dockers, string version, TimeProvider timeProvider,
    ILogger<NodeMetrics> logger)
    : IDisposable
{
    /// <summary>
    /// Shorter than Prometheus' timeout, so that one unresponsive role does not cost the other role's metrics.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    private readonly SemaphoreSlim _turn = new(1, 1);

    public ProxySupervisor? Proxy { get; init; }

    public Cluster.Volumes.VolumeEngine? Volumes { get; init; }

    public Cluster.Network.NetworkDriver? Network { get; init; }

    /// <summary>Runs one scrape at a time, however many clients ask.</summary>
    public async Task<string> ReadAsync(CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            MetricsText text = new();
            ProcessMetrics.Write(text, version);
            host.WriteMetrics(text);
            PoolMetrics.Write(text, Volumes?.PoolSpace);
            if (Network is not null) PathMetrics.Write(text, Network.Paths, Network.PathEjections);
            text.Gauge("cluster_docker_connections", "Open connections to Docker's API.", dockers.Open);
            text.Counter("cluster_docker_silent_connections_total",
                "Connections to Docker's API that ended without a request, such as half-open ones.", dockers.Silent);
            if (Proxy is not null) await Proxy.WriteMetricsAsync(text, ct);
            List<Sample> told = [];
            if (roles.Manager is { } manager) told.Add(await AskAsync("manager", timeout => manager.WriteMetricsAsync(text, timeout), ct));
            if (roles.Agent is { } agent) told.Add(await AskAsync("agent", timeout => agent.WriteMetricsAsync(text, timeout), ct));
            else told.Add(await AskAsync("machine", timeout => containers.WriteMetricsAsync(text, timeout), ct));
            text.Gauge("cluster_scrape_role_ok", "0 for a role of this node that could not report its metrics: clusterd's log says why.", told);
            return text.ToString();
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private async Task<Sample> AskAsync(string role, Func<CancellationToken, Task> write, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        bool isTold = false;
        try
        {
            await write(either.Token);
            isTold = true;
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // whatever a role that is ending may throw: the rest is told
        {
            LogNotTold(logger, role, e is OperationCanceledException ? "it is too busy to respond" : e.Message);
        }

        return new Sample(isTold ? 1 : 0, ("role", role));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The {Role} did not provide its metrics: {Reason}")]
    private static partial void LogNotTold(ILogger logger, string role, string reason);
}

/// <summary>Writes the version and resource usage of the clusterd process.</summary>
internal static class ProcessMetrics
{
    public static void Write(MetricsText text, string version)
    {
        using Process self = Process.GetCurrentProcess();
        text.Gauge("cluster_build_info", "Always 1; the version is the label.", [new Sample(1, ("version", version))]);
        text.Counter("cluster_process_cpu_seconds_total", "CPU time used by clusterd.", Environment.CpuUsage.TotalTime.TotalSeconds);
        text.Gauge("cluster_process_resident_memory_bytes", "Resident memory of clusterd.", Environment.WorkingSet);
        text.Gauge("cluster_process_heap_bytes", "Memory used by clusterd's managed objects.", GC.GetTotalMemory(forceFullCollection: false));
        text.Gauge(
            "cluster_process_start_time_seconds", "Start time of clusterd, in seconds since the Unix epoch.",
            (self.StartTime.ToUniversalTime() - DateTime.UnixEpoch).TotalSeconds);
    }
}
