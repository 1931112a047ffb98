using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Client.CommandLine;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups.Drills;

/// <summary>How a drill divides a backup into clones, and what each gets.</summary>
public sealed class DrillPlanTests
{
    private readonly OldCluster _old = new();
    private readonly NodeId _first;
    private readonly NodeId _second;

    public DrillPlanTests()
    {
        _first = _old.Scene.AddNode("w1");
        _second = _old.Scene.AddNode("w2");
    }

    [Fact]
    public void Stacks_that_share_something_are_one_clone_if_both_are_named()
    {
        Add("shop_db", "data");
        Add("shop_web", "uploads");
        Add("blog_db", "posts");
        _old.AddService("thumbnails", "uploads", 1);

        Assert.Equal(["blog", "shop, thumbnails"], Select(DrillSettings.Default).Groups.Select(one => one.Name));
        DrillGroup alone = Assert.Single(Select(DrillSettings.Default with { Stacks = ["shop"] }).Groups);
        Assert.Equal("thumbnails", alone.Neighbors);
    }

    [Fact]
    public void Takes_the_previous_version_of_a_service_that_a_migration_holds_back()
    {
        ServiceId id = _old.AddService("web", null, 1);
        ServiceRecord running = _old.Scene.State.GetService(id)!;
        ServiceRecord held = running with
        {
            Spec = running.Spec with { Container = running.Spec.Container with { Image = "web:next" } },
            PreviousSpec = running.Spec,
            Gate = new() { Previous = running.Template },
        };
        _old.Scene.Change(transaction => transaction.Put(held));

        Assert.Equal(running.Spec, Select(DrillSettings.Default).Groups.Single().Services.Single().Spec);
    }

    [Theory]
    [InlineData("db", "--service db is ambiguous: name one of blog_db, shop_db")]
    [InlineData("web", "--service web: no such service; the drill has blog_db, shop_db")]
    [InlineData("blog_db", "--service blog_db: a command cannot run in a job or a skipped service")]
    public void Refuses_a_command_that_has_no_single_place_to_run(string service, string error)
    {
        Add("shop_db", "data");
        Add("blog_db", "posts");
        DrillSettings settings = DrillSettings.Default with { Service = service, Skipped = ["blog_db"] };

        Assert.Equal(error, Assert.Throws<CliException>(() => Select(settings)).Message);
    }

    [Fact]
    public void Restores_the_volumes_of_services_that_it_does_not_start_and_says_so()
    {
        Add("shop_archive", "old", replicas: 0);
        Add("shop_mail", "queue");
        ServiceId web = Add("shop_web", "cache", replicas: 3);
        _old.Scene.Update(web, spec => spec with { DependsOn = [new("shop_mail", DependencyCondition.Started)] });

        DrillPlan plan = Plan(
            DrillSettings.Default with
            {
                Skipped = ["mail"],
            },
            Saved("old", "w1", "shop_archive"),
            Saved("queue", "w2", "shop_mail")
        );

        Assert.Equal([_first, _second], plan.Volumes.Select(one => one.Node.Id));
        Assert.True(plan.Stack.Services is [{ Name: "shop_web", Replicas: 1, DependsOn.IsEmpty: true }]);
        Assert.Equal(
            [
                "service shop_archive: not started, because it was stopped",
                "service shop_mail: not started, because it is skipped",
                "service shop_web: the backup has no data for its volume mount at /data",
            ],
            plan.Gaps
        );
    }

    [Fact]
    public void Says_that_only_a_command_verifies_the_content_of_data()
    {
        Add("shop_db", "data");
        SavedVolume data = Saved("data", "w1", "shop_db");
        DrillSettings withCommand = DrillSettings.Default with { Service = "shop_db", Command = ["psql"] };

        Assert.Equal(
            ["service shop_db: no command checks the content of its data"],
            Plan(DrillSettings.Default, data).Gaps
        );
        Assert.Empty(Plan(withCommand, data).Gaps);
    }

    [Fact]
    public void A_service_follows_its_volume_to_another_node()
    {
        _old.AddService("db", "data", 1, "node.hostname==w1");
        _old.Scene.SetState(_first, NodeState.Down);

        DrillPlan plan = Plan(DrillSettings.Default, Saved("data", "w1", "db"));

        Assert.Equal(_second, Assert.Single(plan.Volumes).Node.Id);
        Assert.Equal($"node.id in {_second}", Assert.Single(plan.Stack.Services[0].Placement.Constraints));
        Assert.Throws<CliException>(() =>
            Plan(DrillSettings.Default, Saved("data", "w1", "db"), Saved("data", "w2", "db"))
        );
    }

    private static SavedVolume Saved(string name, string node, string service) => new(name, node, node, "", [service]);

    private ServiceId Add(string name, string volume, int replicas = 1)
    {
        ServiceId id = _old.AddService(name, volume, replicas);
        _old.Scene.Update(id, spec => spec with { Labels = Labels.Empty.With(StackRecord.Label, name.Split('_')[0]) });
        return id;
    }

    private DrillSelection Select(DrillSettings settings) => DrillSelection.Of(_old.Save(), settings, "the backup");

    private DrillPlan Plan(DrillSettings settings, params SavedVolume[] volumes)
    {
        DrillSelection selection = Select(settings);
        return new DrillPlan(_old.Save(), volumes, selection, selection.Groups.Single(), _old.Scene.State.Nodes);
    }
}
