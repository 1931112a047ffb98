using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>How a backup is fitted to new nodes.</summary>
public sealed class RestorePlanTests
{
    private readonly OldCluster _old = new();
    private readonly NodeId _first;

    public RestorePlanTests()
    {
        _old.Scene.AddNode("m1", role: NodeRole.Manager);
        _first = _old.Scene.AddNode("w1", labels: Labels.Empty.With("disk", "ssd"));
        _old.Scene.AddNode("w2", labels: Labels.Empty.With("disk", "hdd").With("zone", "b"));
    }

    [Fact]
    public void One_machine_takes_all_volumes_labels_and_names()
    {
        _old.AddService("db", "data", 1, "node.labels.disk==ssd", $"node.id=={_first}");
        _old.AddService("web", null, 1, "node.hostname in w1,w2", "node.hostname!=m1");

        RestorePlan plan = Plan([Manager("a")]);

        Assert.Equal("a", Assert.Single(plan.Volumes).Node);
        Assert.Equal(Labels.Empty.With("disk", "ssd").With("zone", "b"), plan.Nodes[0].Spec.Labels);
        Assert.Equal(["node.labels.disk==ssd", "node.hostname==a"], ConstraintsOf(plan, "db"));
        Assert.Equal(["node.hostname in a", "node.hostname!=m1"], ConstraintsOf(plan, "web"));
        Assert.Empty(plan.Obstacles);
    }

    [Fact]
    public void The_text_and_the_JSON_show_the_same_plan()
    {
        _old.AddService("db", "data", 1, "node.hostname==w1");
        RestorePlan plan = Plan([Manager("a")]);
        SavedState state = _old.Save();
        string[] tags = [ClusterBackup.IdTag + "b1", ClusterBackup.TagOfFile(ClusterBackup.StateFile)];
        DateTimeOffset noon = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);
        BackupCatalog catalog = new([
            new("state", BackupCatalog.Host, noon, tags),
            new("snapshot-1", "data", noon.AddDays(-1), ["size=2500"]),
        ]);
        RestoreSource source = new(catalog.Backups[0], state, new(1, [plan.Volumes[0].Volume], [], []), catalog);
        using StringWriter text = new();
        RestoreResult result = new();
        RestoreReport report = new(new() { RawOutput = text, RawError = TextWriter.Null }, source, result);

        report.PrintBackup();
        report.PrintPlan(plan, state.Services);

        Assert.EndsWith(
            "  volume data of w1 (2.5kB) -> a, from an earlier backup of 2026-02-28 12:00 UTC\n"
                + "  service db: node.hostname==w1 -> node.hostname==a\n",
            text.ToString(),
            StringComparison.Ordinal
        );
        Reports.JsonOutput.AssertHas(
            """
            {"ID": "b1", "TakenAt": "2026-03-01T12:00:00.0000000Z", "Nodes": [{"To": "a"}, {"To": "a"}, {"To": "a"}], "Obstacles": [],
             "Volumes": [{"Name": "data", "From": "w1", "To": "a", "Bytes": 2500, "EarlierBackupAt": "2026-02-28T12:00:00.0000000Z"}],
             "Constraints": [{"Service": "db", "Before": ["node.hostname==w1"], "After": ["node.hostname==a"]}]}
            """,
            Cluster.Cli.Backups.Restoring.RestoreJson.Of(result)
        );
    }

    [Fact]
    public void A_volume_goes_to_a_node_that_meets_its_constraints_rather_than_to_a_namesake()
    {
        _old.AddService("db", "data", 1, "node.role==worker", "node.hostname==w1");

        RestorePlan plan = Plan([Manager("w1"), Worker("b")]);

        Assert.Equal("b", Assert.Single(plan.Volumes).Node);
        Assert.Equal(["node.role==worker", "node.hostname==b"], ConstraintsOf(plan, "db"));
    }

    [Fact]
    public void Names_the_command_for_a_constraint_that_no_node_meets()
    {
        _old.AddService("db", "data", 1, "node.role==worker");

        RestorePlan plan = Plan([Manager("a")]);

        Assert.Single(plan.Volumes);
        Assert.EndsWith(
            "cluster service update --constraint-rm 'node.role==worker' db",
            plan.Obstacles["db"],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Volumes_of_one_name_never_share_a_node()
    {
        _old.AddService("db", "data", 3);

        RestorePlan enough = Plan([Manager("a"), Worker("b"), Worker("c")]);
        RestorePlan few = Plan([Manager("a"), Worker("b")]);

        Assert.Equal(["a", "b", "c"], enough.Volumes.Select(one => one.Node).Order(StringComparer.Ordinal));
        Assert.Empty(enough.Obstacles);
        Assert.Equal(2, few.Volumes.Count);
        Assert.Contains("--nodes", few.Obstacles["db"], StringComparison.Ordinal);
    }

    [Fact]
    public void A_resumed_restore_keeps_its_choices_and_does_not_map_names_twice()
    {
        _old.AddService("db", "data", 1, "node.hostname==w1");
        NodeRecord[] nodes = [Manager("w1"), Worker("w2")];
        NodeId second = _old.Save().Nodes.Single(node => node.Name == "w2").Id;
        Labels swapped = Labels.Empty.With(_first.ToString(), "w2").With(second.ToString(), "w1");

        RestorePlan first = Plan(nodes, swapped);
        RestorePlan again = Plan(nodes, swapped, first.Services);

        Assert.Equal(["node.hostname==w2"], ConstraintsOf(again, "db"));
        Assert.Equal("w2", Assert.Single(again.Volumes).Node);
    }

    private static NodeRecord Manager(string name) => Node(name, NodeRole.Manager);

    private static NodeRecord Worker(string name) => Node(name, NodeRole.Worker);

    private static NodeRecord Node(string name, NodeRole role) =>
        new()
        {
            Id = default,
            Spec = new NodeSpec { Name = name, Role = role },
            Certificate = new NodeCertificate([], [], role),
        };

    private static string[] ConstraintsOf(RestorePlan plan, string service) =>
        [.. plan.Services.Single(one => one.Spec.Name == service).Spec.Placement.Constraints];

    private RestorePlan Plan(
        NodeRecord[] nodes,
        Labels? successors = null,
        IReadOnlyList<ServiceRecord>? services = null
    )
    {
        SavedState state = _old.Save();
        SavedVolume[] volumes =
        [
            .. state.Claims.Select(claim => new SavedVolume(
                claim.Key.Volume,
                claim.NodeId.ToString(),
                state.Nodes.Single(node => node.Id == claim.NodeId).Name,
                "id",
                [claim.Key.Service],
                $"snapshot-{claim.Key.Slot}"
            )),
        ];
        PendingRestore progress = new("backup") { Successors = successors ?? Labels.Empty };
        return new RestorePlan(state, volumes, nodes, progress, services ?? state.Services);
    }
}
