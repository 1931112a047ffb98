using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Agent.Tasks;
using Cluster.Model.Time;
using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

public sealed class LocalHealthTests
{
    private static readonly ClusterTime Start = new(TimeSpan.FromDays(1).Ticks);

    [Fact]
    public void Follows_the_checks_by_the_rules_for_tasks()
    {
        HealthMonitor watch = new(new HealthCheckConfig { Command = ["check"], Retries = 2 }, Start);
        LocalHealth health = LocalHealth.Unknown;
        List<(LocalHealthState, int)> states = [];
        foreach (int? exitCode in (int?[])[0, 1, null, 0, 1])
        {
            ClusterTime now = Start + TimeSpan.FromHours(states.Count + 1);
            watch.Begin(1, now);
            health = health.After(new HealthResult(exitCode, ""), watch, now, now);
            states.Add((health.State, health.Failures));
        }

        Assert.Equal(
            [
                (LocalHealthState.Healthy, 0), (LocalHealthState.Healthy, 1), (LocalHealthState.Unhealthy, 2), (LocalHealthState.Healthy, 0),
                (LocalHealthState.Healthy, 1),
            ],
            states);
        Assert.Equal([0, 1, -1, 0, 1], health.Checks.Select(static check => check.ExitCode));
        Assert.Equal("the health check failed with exit code 1", health.Checks[^1].Output);
    }
}
