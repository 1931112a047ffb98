using Cluster.LabTests.Soak.Recording;
using Xunit;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>A check that finds nothing would pass every run, so each is shown a timeline with its fault.</summary>
[Trait("Suite", "soak")]
public sealed class SoakChecksTests
{
    private const string Stack = "shop";

    private static readonly DateTimeOffset Start = new(2027, 3, 1, 10, 0, 0, TimeSpan.Zero);
    private static readonly Problem NodeDown = new("node-down", "", "node w1 is down") { SubjectKind = "node" };
    private static readonly Problem Failover = new(Problem.WritesLost, Stack, "volume data has failed over")
    {
        Reason = "data written on w1 after 2027-03-01 10:00:10 UTC is missing (8s until its last contact)",
    };

    private readonly List<Entry> _timeline = [];

    [Fact]
    public void A_synchronous_store_may_lose_nothing()
    {
        Add(1, new Write(Stack, "1"));
        Add(3, new Disruption("a fault", null));
        AddAudit(4, Durability.Synchronous);
        FindsNothing();

        AddAudit(5, Durability.Synchronous, "1");
        Finds("has lost 1 acknowledged writes");
    }

    [Fact]
    public void An_asynchronous_store_may_lose_only_what_it_took_in_a_disrupted_round()
    {
        Add(1, new Write(Stack, "1"));
        Add(2, new Write(Stack, "2"));
        Add(3, new Disruption("a fault", null));
        AddAudit(4, Durability.Asynchronous, "2");
        FindsNothing();

        Add(5, new Disruption("a fault", null));
        AddAudit(6, Durability.Asynchronous, "1", "2");
        Finds("has lost 1 acknowledged writes, from 1 ");
    }

    [Fact]
    public void The_release_of_another_stack_excuses_no_loss()
    {
        Add(1, new Write(Stack, "1"));
        Add(2, new Disruption("a release", "other"));
        AddAudit(3, Durability.Asynchronous, "1");
        Finds("has lost");
    }

    [Fact]
    public void A_failover_excuses_only_the_writes_that_it_reports()
    {
        Add(9, new Write(Stack, "1"));
        Add(11, new Write(Stack, "2"));
        AddStatus(50, Failover);
        AddAudit(60, Durability.ReplicatedVolume, "1", "2");
        Finds("has lost 1 acknowledged writes, from 1 ");
    }

    [Fact]
    public void A_failover_excuses_no_loss_of_a_later_round()
    {
        Add(11, new Write(Stack, "1"));
        AddStatus(50, Failover);
        AddAudit(60, Durability.ReplicatedVolume, "1");
        FindsNothing();

        Add(70, new Write(Stack, "2"));
        AddStatus(80, Failover);
        AddAudit(90, Durability.ReplicatedVolume, "1", "2");
        Finds("has lost 1 acknowledged writes, from 2 ");
    }

    [Fact]
    public void A_problem_covers_an_outage_only_while_it_is_listed()
    {
        Add(0, new Write(Stack, "1"));
        AddStatus(1);
        AddStatus(50, NodeDown);
        AddStatus(100);
        AddStatus(160);
        FindsNothing();

        AddStatus(161);
        Finds("shop is down, and status has shown no problem");
    }

    [Fact]
    public void Two_short_outages_are_not_a_long_one()
    {
        Add(0, new Write(Stack, "1"));
        AddStatus(1);
        Add(40, new Write(Stack, "2"));
        AddStatus(80);
        FindsNothing();
    }

    [Fact]
    public void Expected_unrelated_and_old_problems_cover_no_outage()
    {
        Problem[] problems = [NodeDown with { IsExpected = true }, new("crash-loop", "other", ""), Failover];
        Add(0, new Write(Stack, "1"));
        AddStatus(1, problems);
        AddStatus(62, problems);
        Finds("shop is down");
    }

    [Fact]
    public void Only_background_problems_may_remain()
    {
        StatusSample status = new(1, "critical", [Failover, NodeDown]) { HasAllNodes = true, HasAllTasks = true };
        Add(1, new RecoveryEnded(status, []));
        Finds("node w1 is down");
    }

    [Theory]
    [InlineData(nameof(Expectation.Failure), 0, "", null, "cannot have worked")]
    [InlineData(nameof(Expectation.Success), 1, "refused", null, "no fault was active")]
    [InlineData(nameof(Expectation.Either), 134, "aborted", null, "does not document")]
    [InlineData(nameof(Expectation.Either), 1, "", null, "no reason")]
    [InlineData(nameof(Expectation.Either), 0, "", "nothing happened", "but nothing happened")]
    public void An_exit_code_must_fit(
        string expectation,
        int code,
        string message,
        string? contradiction,
        string finding
    )
    {
        Add(1, new CommandOutcome("cluster", Enum.Parse<Expectation>(expectation), code, message, contradiction));
        Finds(finding);
    }

    [Fact]
    public void Status_must_fail_with_a_problem()
    {
        Add(1, new StatusSample(0, "critical", [NodeDown]));
        Finds("'status' exited with 0");
    }

    [Fact]
    public void Descriptors_may_grow_only_with_the_containers()
    {
        Add(1, new UsageSample([new("m1", "clusterd", Descriptors: 100, Megabytes: 50, Containers: 0)]));
        Add(2, new UsageSample([new("m1", "clusterd", Descriptors: 200, Megabytes: 50, Containers: 20)]));
        FindsNothing();

        Add(3, new UsageSample([new("m1", "clusterd", Descriptors: 200, Megabytes: 50, Containers: 0)]));
        Finds("clusterd on m1 has 200 descriptors");
    }

    private void Add(int second, Entry entry) => _timeline.Add(entry with { At = Start.AddSeconds(second) });

    private void AddAudit(int second, Durability durability, params string[] missing) =>
        Add(second, new Audit(Stack, durability, Start.AddSeconds(second), missing.ToHashSet()));

    private void AddStatus(int second, params Problem[] problems) =>
        Add(second, problems.Length == 0 ? new StatusSample(0, "ok", []) : new StatusSample(1, "critical", problems));

    private void FindsNothing() => Assert.Empty(SoakChecks.Find(_timeline));

    private void Finds(string text) =>
        Assert.Contains(text, Assert.Single(SoakChecks.Find(_timeline)), StringComparison.Ordinal);
}
