using Cluster.Control.Teams;
using Cluster.Model.Identities;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.StackSnapshots;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.UnitTests.Model;
using Xunit;
using static Cluster.UnitTests.Teams.TeamScene;

namespace Cluster.UnitTests.Teams;

public sealed class QuotaTests
{
    private const long MiB = 1 << 20;

    private readonly TeamScene _scene = new();

    [Fact]
    public void A_node_without_the_firewall_gets_no_task_of_a_team()
    {
        _scene.Control.AddNode("old");
        _scene.AddTeam("shop");
        _scene.Do(_scene.Create(SpecOf("shop", "web")));
        Assert.True(Assert.Single(_scene.State.Tasks).NodeId.IsNone);
        Assert.Contains("firewall of a team", Assert.Single(_scene.State.Tasks).Status.Error, StringComparison.Ordinal);

        _scene.Do(t => TeamCommands.Update(t, "shop", new() { AddedGrants = ["node-access"] }, []));

        Assert.False(Assert.Single(_scene.State.Tasks).NodeId.IsNone);
    }

    [Fact]
    public void All_stacks_of_a_team_share_its_quota_and_no_others()
    {
        _scene.AddTeam("shop", "tasks=5");
        _scene.Do(_scene.Create(SpecOf("shop", "web", 3)));
        _scene.Do(_scene.Create(SpecOf("blog", "web", 30)));

        Assert.StartsWith(
            "team shop has the quota tasks=5, and uses 3: this change needs 6 in all",
            _scene.Refusal(_scene.Create(SpecOf("shop-pr1", "web", 3))),
            StringComparison.Ordinal
        );
        _scene.Do(_scene.Create(SpecOf("shop-pr1", "web", 2)));
        _scene.Refusal(Update("shop_web", static spec => spec with { Replicas = 4 }));
        _scene.Refusal(Update("blog_web", static spec => spec with { Labels = SpecOf("shop", "web").Labels }));
    }

    [Fact]
    public void A_range_counts_with_its_maximum_and_a_global_service_with_all_nodes()
    {
        _scene.AddNode("a");
        _scene.AddNode("b");
        _scene.AddTeam("shop", "tasks=20");
        _scene.Do(
            _scene.Create(
                SpecOf("shop", "web") with
                {
                    Scaling = new()
                    {
                        Min = 1,
                        Max = 8,
                        Targets = new(50, 0, 0),
                    },
                }
            )
        );
        _scene.Do(_scene.Create(SpecOf("shop", "agent") with { Mode = ServiceMode.Global }));
        _scene.Do(
            _scene.Create(SpecOf("shop", "render", 500) with { Mode = ServiceMode.ReplicatedJob, MaxConcurrent = 3 })
        );

        Assert.Equal(13, Use.Tasks);
    }

    [Theory]
    [InlineData("memory=1G", "a memory limit", "memory=1GiB, and uses 512MiB: this change needs 1.25GiB")]
    [InlineData("cpus=2", "a CPU limit", "cpus=2, and uses 1: this change needs 2.5")]
    public void Limits_count_and_a_service_must_have_one(string quota, string lack, string excess)
    {
        _scene.AddTeam("shop", quota);
        ServiceSpec web = SpecOf("shop", "web", 2);

        Assert.Contains($"service shop_web needs {lack}", _scene.Refusal(_scene.Create(web)), StringComparison.Ordinal);
        _scene.Do(_scene.Create(web with { Resources = new() { Limits = new(500_000_000, 256 * MiB) } }));
        Assert.Contains(
            excess,
            _scene.Refusal(Update("shop_web", static spec => spec with { Replicas = 5 })),
            StringComparison.Ordinal
        );
        Assert.Contains(lack, _scene.Refusal(Update("shop_web", _ => web)), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_slot_has_its_own_volume_and_a_shared_one_counts_once_on_a_node()
    {
        _scene.AddTeam("shop", "volumes=1G");
        Assert.Contains(
            "a size for each writable volume",
            _scene.Refusal(_scene.Create(Mounting("db", "shop_db", size: null))),
            StringComparison.Ordinal
        );

        _scene.Do(_scene.Create(Mounting("db", "shop_db-{{.Task.Slot}}", "200m") with { Replicas = 3 }));
        _scene.Do(_scene.Create(Mounting("web", "shop_files", "100m")));
        _scene.Do(_scene.Create(Mounting("resize", "shop_files", "100m")));

        Assert.Equal(700 * MiB, Use.VolumeBytes);
        _scene.Refusal(Update("shop_db", static spec => spec with { Replicas = 5 }));
    }

    [Fact]
    public void What_is_above_a_new_quota_is_named_and_can_be_updated_and_shrunk()
    {
        _scene.Do(_scene.Create(SpecOf("shop", "web", 9)));
        _scene.AddTeam("shop", "tasks=5", "memory=1G");

        Assert.Collection(
            TeamQuotas.WarningsOf(_scene.State, _scene.State.GetTeam("shop")!),
            static text => Assert.EndsWith("limits.memory): shop_web", text, StringComparison.Ordinal),
            static text => Assert.Contains("tasks=5, and uses 9", text, StringComparison.Ordinal)
        );
        _scene.Do(Update("shop_web", static spec => spec.WithImage("lab/web:2")));
        _scene.Do(Update("shop_web", static spec => spec with { Replicas = 7 }));
        _scene.Refusal(Update("shop_web", static spec => spec with { Replicas = 8 }));
    }

    [Theory]
    [InlineData(UpdateFailureAction.Pause, 40)]
    [InlineData(UpdateFailureAction.Rollback, 64)]
    public void A_smaller_limit_frees_only_what_cannot_come_back(UpdateFailureAction action, long heldMiB)
    {
        Run("memory=64m", SpecOf("shop", "web", 2) with { Resources = Limited(32) });

        UpdatePolicy slow = new() { Delay = TimeSpan.FromHours(1), FailureAction = action };
        _scene.Do(Update("shop_web", spec => spec with { Resources = Limited(8), Update = slow }));
        _scene.Control.AgentsObey();

        Assert.Equal(heldMiB * MiB, Use.MemoryBytes);
        _scene.Refusal(_scene.Create(SpecOf("shop", "more") with { Resources = Limited(48) }));
        _scene.Control.Advance(slow.Delay + TimeSpan.FromSeconds(1));
        _scene.Control.AgentsObey();
        _scene.Control.Advance(slow.Monitor + slow.Delay);
        _scene.Do(_scene.Create(SpecOf("shop", "more") with { Resources = Limited(48) }));

        static ResourceRequirements Limited(long mebibytes) => new() { Limits = new(0, mebibytes * MiB) };
    }

    [Fact]
    public void The_running_tasks_of_a_job_count_after_its_concurrency_was_lowered()
    {
        Run("tasks=3", SpecOf("shop", "render", 3) with { Mode = ServiceMode.ReplicatedJob, MaxConcurrent = 3 });
        _scene.Do(Update("shop_render", static spec => spec with { MaxConcurrent = 1 }));
        Assert.Equal(3, Use.Tasks);
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(3600, 3)]
    public void Stopping_tasks_count_if_they_may_take_long(int graceSeconds, int held)
    {
        ServiceSpec web = SpecOf("shop", "web", 3);
        Run(
            "tasks=3",
            web with
            {
                Container = web.Container with { StopGracePeriod = TimeSpan.FromSeconds(graceSeconds) },
            }
        );

        _scene.Do(Update("shop_web", static spec => spec with { Replicas = 0 }));

        Assert.Equal(held, Use.Tasks);
        _scene.Control.AgentsObey();
        Assert.Equal(0, Use.Tasks);
    }

    [Fact]
    public void The_last_step_of_a_rollback_with_data_is_not_refused()
    {
        _scene.AddTeam("shop", "tasks=2");
        _scene.Do(_scene.Create(SpecOf("shop", "db")));
        StackRecord stack = _scene.State.FindStackByName("shop")!;
        _scene.Control.Change(t => t.Put(stack with { DataRollback = new RandomModel(1).Next<DataRollback>() }));

        WorkingTransaction last = new(_scene.State, _scene.Control.Now);
        ServiceRecord db = last.FindServiceByName("shop_db")!;
        last.Put(db with { Spec = db.Spec with { Replicas = 3 } });
        Assert.NotNull(TeamQuotas.Check(last));
        last.Put(stack);
        Assert.Null(TeamQuotas.Check(last));
    }

    [Theory]
    [InlineData("disk=1G", "'disk=1G' is not a quota; you can use cpus=NUMBER")]
    [InlineData("tasks", "is not a quota")]
    [InlineData("tasks=1.5", "quota: tasks: '1.5' is not a whole number")]
    [InlineData("memory=0", "'none' removes the limit")]
    [InlineData("cpus=many", "quota: cpus: ")]
    public void Bad_input_says_what_is_allowed(string text, string words) =>
        Assert.Contains(words, default(TeamResources).With(text).Error!.Message, StringComparison.Ordinal);

    private TeamResources Use => TeamUse.Of(_scene.State, _scene.State.GetTeam("shop")!).Total;

    private void Run(string quota, ServiceSpec spec)
    {
        _scene.AddNode();
        _scene.AddTeam("shop", quota);
        _scene.Do(_scene.Create(spec));
        _scene.Control.AgentsObey();
    }

    private static ServiceSpec Mounting(string name, string volume, string? size)
    {
        Mount mount = new()
        {
            Type = MountType.Volume,
            Source = volume,
            Target = "/data",
            VolumeLabels = size is null ? Labels.Empty : Labels.Empty.With(SizeLimit.Label, size),
        };
        ServiceSpec spec = SpecOf("shop", name);
        return spec with { Container = spec.Container with { Mounts = [mount] } };
    }
}
