using Cluster.Control.Api;
using Cluster.Control.OneOffs;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.OneOffs;

/// <summary>What the managers do for <c>cluster service run</c>.</summary>
public sealed class OneOffJobTests
{
    private static readonly Labels OfStack = Labels.Empty.With(StackRecord.Label, "shop");

    private readonly ControlScene _scene = new();

    [Fact]
    public void Inherits_the_container_but_nothing_that_brings_traffic()
    {
        AddNode("a");
        _scene.Do(t => StackCommands.Deploy(t, Shop(), prune: false, _scene.Ids));
        _scene.AgentsObey();
        ServiceRecord web = _scene.State.FindServiceByName("shop_web")!;

        ServiceSpec job = Run(new("shop_web") { Args = ["migrate"], Env = ["MODE=once", "TOKEN=mine"] }).Spec;

        Assert.StartsWith("shop_web-run-", job.Name, StringComparison.Ordinal);
        Assert.Equal(["migrate"], job.Container.Args.ToArray());
        Assert.Equal(["KEPT=1", "MODE=once", "TOKEN=mine"], job.Container.Env.ToArray());
        Assert.Equal("password", Assert.Single(job.Container.Secrets).Target);
        Assert.Equal(web.Spec.Networks[0] with { Aliases = [] }, Assert.Single(job.Networks));
        Assert.Empty(job.Ports);
        Assert.Empty(job.Labels.Items);
        Assert.Null(job.Container.Hostname);
        Assert.Equal(["NONE"], job.Container.HealthCheck!.Test.ToArray());
        Assert.Equal(web, _scene.State.GetService(web.Id));
        Assert.Single(_scene.TasksOf(web.Id));
    }

    [Fact]
    public void Starts_no_second_server_on_exclusive_data()
    {
        HoldVolume(AddNode("a"), "data");
        ServiceId db = AddDatabase("data", 1, DataUse.Exclusive);

        ClusterError error = _scene.Refuses(t => OneOffCommands.Create(t, new("db"), _scene.Ids));

        Assert.Contains("the data of service db at /data is exclusive", error.Message, StringComparison.Ordinal);
        Assert.Single(Run(new("db") { Args = ["pg_dump"] }).Spec.Container.Mounts);
        Assert.Empty(Run(new("db") { OmitsVolumes = true }).Spec.Container.Mounts);

        _scene.Scale(db, 0);
        _scene.AgentsObey();

        Assert.Single(Run(new("db")).Spec.Container.Mounts);
    }

    [Fact]
    public void Runs_no_new_code_before_its_migration()
    {
        AddNode("a");
        ServiceId migration = _scene.AddService("migrate", 1, spec => spec with { Mode = ServiceMode.ReplicatedJob });
        ServiceDependency completion = new("migrate", DependencyCondition.Completed);
        ServiceId web = _scene.AddService("web", 1, spec => spec with { DependsOn = [completion] });
        _scene.AgentsObey();
        ClusterError error = _scene.Refuses(t => OneOffCommands.Create(t, new("web"), _scene.Ids));
        Assert.Contains("--image", error.Message, StringComparison.Ordinal);

        _scene.Report(Assert.Single(_scene.CurrentOf(migration)), TaskState.Complete);
        _scene.AgentsObey();
        string running = _scene.State.GetService(web)!.Spec.Container.Image;
        _scene.UpdateImage(migration, "shop:2");
        _scene.UpdateImage(web, "shop:2");
        _scene.AgentsObey();
        Assert.Equal(running, Run(new("web")).Spec.Container.Image);
    }

    [Fact]
    public void Survives_a_deployment_and_goes_with_the_stack()
    {
        AddNode("a");
        StackRecord stack = _scene.Do(t => StackCommands.Deploy(t, Shop(), prune: false, _scene.Ids)).Stack;
        _scene.AgentsObey();
        ServiceRecord job = Run(new("shop_web"));

        Assert.Empty(_scene.Do(t => StackCommands.Deploy(t, Shop(), prune: true, _scene.Ids)).Changes);
        _scene.Advance(TimeSpan.FromHours(1));
        Assert.Equal(TaskState.Running, Assert.Single(_scene.CurrentOf(job.Id)).Status.State);

        _scene.Do(t => StackCommands.Remove(t, stack.Id));
        _scene.AgentsObey();
        Assert.Empty(_scene.State.Services);
        Assert.Empty(_scene.State.Stacks);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Is_never_restarted_and_is_removed_without_its_client(bool losesNode)
    {
        AddNode("a");
        AddNode("b");
        _scene.AddService("web", 0);
        ServiceRecord job = Run(new("web"));
        TaskRecord task = Assert.Single(_scene.TasksOf(job.Id));

        if (losesNode)
        {
            _scene.SetState(task.NodeId, NodeState.Down);
        }
        else
        {
            _scene.Report(task, TaskState.Failed);
        }

        _scene.AgentsObey();
        Assert.Equal(task.Id, Assert.Single(_scene.TasksOf(job.Id)).Id);
        _scene.Loops.Rebuild(_scene.State);
        _scene.Advance(TimeSpan.FromSeconds(16));
        Assert.Null(_scene.State.GetService(job.Id));
    }

    [Fact]
    public void Avoids_an_older_node_and_is_removed_if_it_finds_none()
    {
        _scene.AddNode("old");
        _scene.AddService("web", 0);
        ServiceRecord job = Run(new("web"));

        Assert.Contains("clusterd is too old", _scene.TasksOf(job.Id)[0].Status.Error, StringComparison.Ordinal);
        _scene.Advance(TimeSpan.FromSeconds(61));
        Assert.Null(_scene.State.GetService(job.Id));
    }

    [Theory]
    [InlineData("data", "data", 1)]
    [InlineData("data", "data", 0)]
    [InlineData("{{.Service.Name}}-{{.Task.Slot}}", "db-1", 1)]
    public void Runs_only_where_the_data_of_its_service_is(string source, string volume, int replicas)
    {
        AddNode("a");
        AddNode("b");
        ServiceId db = AddDatabase(source, replicas: 1);
        NodeId home = _scene.CurrentOf(db)[0].NodeId;
        HoldVolume(home, volume);
        _scene.Scale(db, replicas);
        _scene.AgentsObey();

        ServiceRecord job = Run(new("db"));
        Assert.Equal(volume, job.Spec.Container.Mounts[0].Source);
        Assert.Equal(home, _scene.TasksOf(job.Id)[0].NodeId);
        Assert.Equal("db", Assert.Single(_scene.State.VolumeClaims).Key.Service);

        _scene.SetState(home, NodeState.Down);
        TaskRecord waiting = _scene.TasksOf(Run(new("db")).Id)[0];
        Assert.True(waiting.NodeId.IsNone);
        Assert.Contains($"has its data in volume {volume}", waiting.Status.Error, StringComparison.Ordinal);

        ServiceRecord bare = Run(new("db") { OmitsVolumes = true });
        Assert.Empty(bare.Spec.Container.Mounts);
        Assert.Equal(TaskState.Running, _scene.TasksOf(bare.Id)[0].Status.State);
    }

    [Fact]
    public void A_service_follows_the_data_that_its_one_off_task_created()
    {
        AddNode("a");
        NodeId other = AddNode("b");
        ServiceId db = AddDatabase("data", replicas: 0);
        Run(new("db") { Constraints = ["node.hostname==b"] });
        HoldVolume(other, "data");

        _scene.Scale(db, 1);
        _scene.AgentsObey();

        Assert.Equal(other, _scene.CurrentOf(db)[0].NodeId);
    }

    [Fact]
    public void Refuses_changes_copies_and_an_older_cluster()
    {
        AddNode("a");
        _scene.AddService("web", 0);
        ServiceRecord job = Run(new("web"));
        ServiceSpec plain = job.Spec with { Container = job.Spec.Container with { OneOff = null } };

        ClusterError update = _scene.Refuses(t =>
            ServiceCommands.Update(t, job.Id, t.GetService(job.Id)!.Meta.Version, plain)
        );
        Assert.Contains("can only be removed", update.Message, StringComparison.Ordinal);
        ClusterError copy = _scene.Refuses(t => ServiceCommands.Create(t, job.Spec with { Name = "copy" }, _scene.Ids));
        Assert.Contains("one-off task", copy.Message, StringComparison.Ordinal);

        ControlScene older = new(featureLevel: FeatureLevels.Second);
        older.AddService("web", 0);
        ClusterError early = older.Refuses(t => OneOffCommands.Create(t, new("web"), older.Ids));
        Assert.Contains("until all managers run this version", early.Message, StringComparison.Ordinal);
    }

    private static StackSpec Shop()
    {
        SecretReference file = new(
            SecretKind.Secret,
            "shop_key",
            default,
            "password",
            0,
            0,
            SecretReference.DefaultMode
        );
        ServiceSpec web = new()
        {
            Name = "shop_web",
            Labels = OfStack,
            Networks = [new NetworkAttachment("shop_default", default, ["web"])],
            Ports = [new PortSpec(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)],
            Container = new ContainerSpec
            {
                Image = "lab/web:1",
                Hostname = "web",
                Env = ["KEPT=1", "MODE=serve"],
                Secrets = [file, file with { Target = "env://TOKEN" }],
                HealthCheck = new HealthCheck { Test = ["CMD", "true"] },
            },
        };
        return new StackSpec
        {
            Name = "shop",
            Networks = [new NetworkSpec { Name = "shop_default", Labels = OfStack }],
            Secrets =
            [
                new SecretSpec
                {
                    Kind = SecretKind.Secret,
                    Name = "shop_key",
                    Labels = OfStack,
                    Content = [65],
                },
            ],
            Services = [web],
        };
    }

    private NodeId AddNode(string name)
    {
        NodeId id = _scene.AddNode(name);
        _scene.SetNode(id, node => node with { Description = node.Description with { IdentifiesVolumes = true } });
        return id;
    }

    private void HoldVolume(NodeId id, string name)
    {
        HeldVolume held = new(name, new VolumeIdentity(7, 1));
        _scene.SetNode(id, node =>
            node with
            {
                Description = node.Description with { Inventory = new() { Volumes = [held] } },
            }
        );
        _scene.Settle();
    }

    private ServiceId AddDatabase(string volume, int replicas, DataUse use = DataUse.Unspecified)
    {
        Mount data = new()
        {
            Type = MountType.Volume,
            Source = volume,
            Target = "/data",
            Data = use,
        };
        ServiceId id = _scene.AddService("db", replicas, spec =>
            spec with
            {
                Container = spec.Container with { Mounts = [data] },
            }
        );
        _scene.AgentsObey();
        return id;
    }

    private ServiceRecord Run(OneOffRequest request)
    {
        ServiceRecord job = _scene.Do(t => OneOffCommands.Create(t, request, _scene.Ids));
        _scene.AgentsObey();
        return job;
    }
}
