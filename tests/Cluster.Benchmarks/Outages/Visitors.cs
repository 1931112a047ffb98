using System.Collections.Concurrent;
using Cluster.Benchmarks.Labs;
using Cluster.LabTests.Outages.Site;

namespace Cluster.Benchmarks.Outages;

/// <summary>
/// Sends ten requests a second, half to the route and half to the published port. Like a load balancer, it checks
/// each node every 2 s, and avoids one that has failed twice in a row. Swarm has only the port, for all of these.
/// </summary>
internal sealed class Visitors(SiteClient client, FaultyLab lab, Fault fault)
{
    private const int TurnsPerCheck = 5;
    private const int FailedChecksToAvoid = 2;

    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<string, int> _failedChecks = [];
    private readonly ConcurrentQueue<Visit> _visits = [];
    private readonly Random _random = new(1);

    /// <summary>The requests that have ended.</summary>
    public IReadOnlyCollection<Visit> Visits => _visits;

    /// <summary>Sends requests until the task ends, and then waits for those in flight.</summary>
    public async Task RunAsync(Task until, CancellationToken ct)
    {
        List<Task> requests = [];
        using PeriodicTimer timer = new(Turn, TimeProvider.System);
        for (int turn = 0; !until.IsCompleted; turn++)
        {
            bool usesRoute = !lab.IsSwarm && turn % 2 == 0;
            requests.Add(VisitAsync(ChooseHost(), usesRoute ? SiteClient.RoutePort : SiteClient.PublishedPort, ct));
            if (fault.HasBalancer && turn % TurnsPerCheck == 0)
                requests.Add(CheckAsync(FaultyLab.Hosts[turn / TurnsPerCheck % FaultyLab.Hosts.Length], ct));
            await timer.WaitForNextTickAsync(ct);
        }

        await Task.WhenAll(requests);
    }

    /// <summary>Returns whether requests stopped failing for this long, within the limit.</summary>
    public async Task<bool> BecomeCalmAsync(TimeSpan calm, TimeSpan limit)
    {
        long begin = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(begin) < limit)
        {
            long lastFailure = _visits
                .Where(static visit => visit.HasFailed)
                .Select(static visit => visit.Ended)
                .Append(begin)
                .Max();
            if (TimeProvider.System.GetElapsedTime(lastFailure) >= calm)
                return true;
            await lab.WaitAsync(seconds: 1);
        }

        return false;
    }

    private string ChooseHost()
    {
        string[] allowed = [.. FaultyLab.Hosts.Except(lab.Avoided)];
        if (allowed.Length == 0)
            allowed = FaultyLab.Hosts;
        string[] healthy = Array.FindAll(allowed, host => _failedChecks.GetValueOrDefault(host) < FailedChecksToAvoid);
        string[] choices = healthy.Length > 0 ? healthy : allowed;
        return choices[_random.Next(choices.Length)];
    }

    private async Task VisitAsync(string host, int port, CancellationToken ct)
    {
        long sent = TimeProvider.System.GetTimestamp();
        (string status, _) = await client.GetAsync(BenchmarkLab.AddressOf(host), port, fault.Page, ct);
        _visits.Enqueue(new(sent, TimeProvider.System.GetTimestamp(), HasFailed: status != "200"));
        if (status != "200" && fault == BusyMachine.Row)
            await Console.Error.WriteLineAsync($"{TimeProvider.System.GetUtcNow():O} {host}:{port}: {status}");
    }

    private async Task CheckAsync(string host, CancellationToken ct)
    {
        int port = lab.IsSwarm ? SiteClient.PublishedPort : SiteClient.HealthPort;
        (string status, _) = await client.GetAsync(BenchmarkLab.AddressOf(host), port, SiteTiers.HostnamePage, ct);
        _failedChecks[host] = status == "200" ? 0 : _failedChecks.GetValueOrDefault(host) + 1;
    }

    /// <summary>One request, with its timestamps.</summary>
    public sealed record Visit(long Sent, long Ended, bool HasFailed);
}
