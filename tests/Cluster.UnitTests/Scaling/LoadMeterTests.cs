using Cluster.Agent.Runtime;
using Cluster.Agent.Scaling;
using Cluster.Api.Codec;
using Cluster.Model.Ids;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Scaling;

public sealed class LoadMeterTests
{
    private static readonly WatchedService Web = new(new ServiceId(1), "web", WantsUsage: true);
    private static readonly TaskId Task = new(2);

    private readonly LoadMeter _meter = new();

    [Fact]
    public void Reports_what_has_happened_since_the_last_reading()
    {
        Assert.Equal(new(Web.Id, TimeSpan.Zero, 3, []), Read(10, cpu: 7, Counters(ok: 100, failed: 0, unanswered: 0)));
        Assert.Equal(
            new(Web.Id, TimeSpan.FromSeconds(2), 3, [new(Task, new Resources(500_000_000, 99), new(13, 3, [11]), 0)]),
            Read(12, cpu: 8, Counters(ok: 110, failed: 1, unanswered: 2)));
    }

    [Fact]
    public void A_silent_proxy_counts_nothing_and_a_new_one_begins_at_zero()
    {
        Read(10, cpu: 0, Counters(ok: 100, failed: 0, unanswered: 0));
        Assert.Equal(TimeSpan.Zero, Read(12, cpu: 0, []).Interval);
        ServiceLoadReport report = Read(14, cpu: 0, Counters(ok: 5, failed: 0, unanswered: 0));
        Assert.Equal((TimeSpan.FromSeconds(4), 5), (report.Interval, report.Tasks[0].Requests.Total));
    }

    private static V1.ProxyCounters[] Counters(int ok, int failed, int unanswered) =>
    [
        new() { Service = "web", Waiting = 3 },
        new() { Service = "other", TaskId = new TaskId(3).ToString(), InProgress = 1 },
        new()
        {
            Service = "web", TaskId = Task.ToString(), Responses = { 0, ok, 0, 0, failed },
            Errors = failed + unanswered, Buckets = { ok + failed },
        },
    ];

    /// <summary>Returns the report as the leader gets it.</summary>
    private ServiceLoadReport Read(int second, int cpu, V1.ProxyCounters[] counters)
    {
        TaskUsage[] usages = [new(Task, default) { Cpu = TimeSpan.FromSeconds(cpu), MemoryBytes = 99 }];
        LoadReport report =
            _meter.Next([Web], usages.ToLookup(static _ => Web.Id), counters, TimeSpan.FromSeconds(second));
        return Assert.Single(report.ToProto().ToModel().Services);
    }
}
