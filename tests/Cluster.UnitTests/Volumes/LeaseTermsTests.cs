using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>The times of a lease, and how an agent obeys them.</summary>
public sealed class LeaseTermsTests
{
    private static readonly LeaseTerms Shortest = new(LeaseTerms.MinFailoverTimeout);

    [Fact]
    public void The_default_has_the_times_that_released_agents_obey()
    {
        LeaseTerms terms = default;
        Assert.Equal(VolumeLease.StopAfter, terms.StopAfter);
        Assert.Equal(VolumeLease.KillAfter, terms.KillAfter);
        Assert.Equal(VolumeLease.FailOverAfter, terms.FailOverAfter);
    }

    [Fact]
    public void Every_timeout_leaves_time_to_stop_and_to_kill_when_the_leaders_clock_runs_a_third_too_fast()
    {
        for (int seconds = 15; seconds <= 42; seconds++)
        {
            LeaseTerms terms = new(TimeSpan.FromSeconds(seconds));

            // The watchdog rounds its deadline down to a second.
            Assert.True(terms.StopAfter.TotalSeconds + 1 < terms.KillAfter.TotalSeconds);
            Assert.True((terms.KillAfter.TotalSeconds + 1.5) * 4 <= seconds * 3);
        }
    }

    [Theory]
    [InlineData(14, "volume failover timeout 14s is not allowed: 15s to 42s")]
    [InlineData(43, "volume failover timeout 43s is not allowed: 15s to 42s")]
    [InlineData(-20, "volume failover timeout -20s is not allowed: 15s to 42s")]
    [InlineData(0, null)]
    [InlineData(15, null)]
    [InlineData(42, null)]
    public void The_setting_has_limits(int seconds, string? error)
    {
        ClusterSpec spec = new() { VolumeFailoverTimeout = TimeSpan.FromSeconds(seconds) };
        Assert.Equal(error, ClusterSpecValidator.Validate(spec)?.Message);
    }

    [Fact]
    public void The_agent_and_its_watchdog_follow_the_terms_of_the_last_renewal()
    {
        PrimaryScenario primary = new();
        Assert.True(primary.Reported!.AcceptsLeaseTerms);
        Assert.Equal(default, Assert.Single(primary.Guarded).Terms);

        primary.Terms = Shortest;
        primary.Node.Run(2);
        Assert.Equal(Shortest, Assert.Single(primary.Guarded).Terms);

        primary.Node.Manager.Cut();
        primary.Node.Run(6);
        Assert.True(primary.Runs(1));
        primary.Node.Run(3);
        Assert.False(primary.Runs(1));
    }

    [Fact]
    public void An_agent_with_a_short_lease_tries_another_manager_in_time_but_only_once()
    {
        PrimaryScenario primary = new(Shortest) { LeaderAnswers = false };
        primary.Node.Run(4);
        Assert.False(primary.Node.Manager.IsConnected);
        Assert.True(primary.Runs(1));

        primary.Node.Manager.Connect();
        primary.Node.Run(10);
        Assert.True(primary.Node.Manager.IsConnected);
    }
}
