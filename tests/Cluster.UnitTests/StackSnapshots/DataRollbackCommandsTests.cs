using System.Text;
using Cluster.Control.Api;
using Cluster.Control.StackSnapshots;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.StackSnapshots;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.UnitTests.Control;
using Xunit;

namespace Cluster.UnitTests.StackSnapshots;

/// <summary>A stack with a database, a migration, and a service that waits for it.</summary>
public sealed class DataRollbackCommandsTests
{
    private static readonly VolumeIdentity Identity = new(7, 1);
    private static readonly Mount Data = new()
    {
        Type = MountType.Volume,
        Source = "app_data",
        Target = "/data",
    };

    private ControlScene _scene = new();
    private NodeId _node;
    private ServiceMode _migrationMode = ServiceMode.ReplicatedJob;
    private ServiceMode _webMode = ServiceMode.Replicated;
    private string _owner = "first";
    private ValueList<SecretReference> _usedSecrets = [];
    private ValueList<SecretSpec> _declaredSecrets = [];

    public DataRollbackCommandsTests() => _node = _scene.AddNode();

    private StackRecord Stack => _scene.State.FindStackByName("app")!;

    /// <summary>The images of all tasks that run or are meant to.</summary>
    private string Images =>
        string.Join(
            ' ',
            _scene
                .State.Services.SelectMany(service => _scene.CurrentOf(service.Id))
                .Select(task => _scene.State.GetTemplate(task.Template)!.Container.Image)
                .Order(StringComparer.Ordinal)
        );

    [Theory]
    [InlineData(ServiceMode.ReplicatedJob, ServiceMode.Replicated, TaskState.Complete)]
    [InlineData(ServiceMode.ReplicatedJob, ServiceMode.Global, TaskState.Failed)]
    [InlineData(ServiceMode.ReplicatedJob, ServiceMode.Replicated, TaskState.Running)]
    [InlineData(ServiceMode.Replicated, ServiceMode.Global, TaskState.Complete)]
    [InlineData(ServiceMode.Replicated, ServiceMode.Replicated, TaskState.Failed)]
    [InlineData(ServiceMode.Replicated, ServiceMode.Replicated, TaskState.Running)]
    public void Nothing_runs_until_the_end_and_then_only_the_restored_version(
        ServiceMode migration,
        ServiceMode web,
        TaskState end
    )
    {
        _migrationMode = migration;
        _webMode = web;
        Release(1);
        Release(2, end);

        Begin();
        Refused("has not stopped yet", static step => step.Restore());
        Refused("have not been restored", static step => step.Finish());
        _scene.Advance(TimeSpan.FromHours(1));
        Pass();
        Assert.Equal("", Images);

        Complete();
        Assert.Equal("db:1 web:1", Images);
        Assert.Null(Service("web").PreviousSpec);
        Pass();
        Assert.Equal("db:1 web:1", Images);
        Assert.Equal(ReleaseState.Succeeded, Stack.Release!.State);

        Release(2, TaskState.Running);
        Assert.Equal("db:1 migrate:2 web:1", Images);
    }

    [Fact]
    public void Keeps_and_chooses_the_data_from_before_many_failed_migrations()
    {
        Release(1);
        for (int attempt = 0; attempt < 12; attempt++)
        {
            Release(2, TaskState.Failed);
        }

        Assert.Equal([1, 10, 11, 12], Stack.Snapshots.Select(static one => one.Revision));
        Assert.Equal("of-1", Planned().Name);
        Refused("revisions with data: 1, 10, 11, 12", static step => step.Plan(5));
    }

    [Fact]
    public void A_second_rollback_returns_to_a_failed_release_without_the_old_version()
    {
        Release(1);
        Release(2, TaskState.Failed);
        Begin();
        string replaced = Stack.DataRollback!.KeepAs;
        Complete();
        Pass();

        Assert.Equal(replaced, Planned().Name);
        Begin();
        Complete();
        Pass();
        Assert.Equal("db:1 migrate:2 web:2", Images);
        Assert.True(_scene.CurrentOf(Service("web").Id).Single().WaitsForOthers);
    }

    [Fact]
    public void A_release_whose_migration_was_undone_no_longer_counts_as_working()
    {
        Release(1);
        Release(2);
        Begin();
        Complete();
        Release(3, TaskState.Failed);

        Assert.Equal(1, Planned().Revision);
        Says("add --with-data", _scene.Refuses(tx => StackCommands.Rollback(tx, Stack.Id, 2, _scene.Ids)));
    }

    [Fact]
    public void A_held_stack_refuses_changes_and_former_owners_until_it_is_aborted()
    {
        Release(1);
        Release(2);
        Begin();
        Pass();
        ServiceRecord web = Service("web");
        Says("resumes it", _scene.Refuses(tx => StackCommands.Deploy(tx, SpecOf(3), true, _scene.Ids)));
        Says("resumes it", _scene.Refuses(tx => StackCommands.Rollback(tx, Stack.Id, 0, _scene.Ids)));
        Says("resumes it", _scene.Refuses(tx => ServiceCommands.Rollback(tx, web.Id, web.Meta.Version)));
        Says(
            "resumes it",
            _scene.Refuses(tx => ServiceCommands.Create(tx, web.Spec with { Name = "app_more" }, _scene.Ids))
        );
        Refused("has begun", static step => step.Plan(7));

        _owner = "second";
        Refused("has taken over", static step => step.Restore());
        Do(static step => step.TakeOver());
        Do(static step => step.Abort());
        Pass();
        Assert.Equal("db:1 web:2", Images);
    }

    [Fact]
    public void A_volume_that_leaves_its_node_midway_keeps_the_stack_held_until_it_is_abandoned()
    {
        Release(1);
        Release(2);
        Begin();
        Pass();
        Do(static step => step.Restore());
        NodeId other = _scene.AddNode("other");
        _scene.Change(tx => tx.Put(tx.VolumeClaims.Single() with { NodeId = other, Identity = Identity }));

        Refused("cluster volume move app_data", static step => step.Finish());
        Refused("cluster volume move app_data", static step => step.Abort());
        Do(static step => step.Abandon());
        Pass();
        Assert.Equal("db:1 web:2", Images);
    }

    [Fact]
    public void A_rollback_looks_for_the_snapshot_where_the_volume_has_moved()
    {
        Release(1);
        Release(2);
        NodeId other = _scene.AddNode("other");
        _scene.Change(tx => tx.Put(tx.VolumeClaims.Single() with { NodeId = other, Identity = Identity }));

        Assert.Equal("other", Assert.Single(Planned().Volumes).Node);
    }

    [Fact]
    public void Refuses_nodes_that_are_down_and_volumes_of_other_stacks()
    {
        _webMode = ServiceMode.Global;
        Release(1);
        NodeId other = _scene.AddNode("other");
        Release(2);
        Refused("has changed meanwhile", static step => step.Begin(1, current: 1));

        _scene.SetState(other, NodeState.Down);
        Refused("may still run service app_web", static step => step.Plan(0));
        _scene.SetState(_node, NodeState.Down);
        Refused("which is down", static step => step.Plan(0));
        _scene.AddService("report", 0, static spec =>
            spec with
            {
                Container = spec.Container with { Mounts = [Data] },
            }
        );
        Refused("outside stack app, by report", static step => step.Plan(0));
    }

    [Fact]
    public void Refuses_a_snapshot_that_is_outdated_or_incomplete()
    {
        Release(1);
        Says("someone else", _scene.Refuses(tx => Deploy(tx, 2, SnapshotOf(0))));
        Says("lacks volume app_data", _scene.Refuses(tx => Deploy(tx, 2, SnapshotOf(1) with { Volumes = [] })));
        Says("snapshot.name", _scene.Refuses(tx => Deploy(tx, 2, SnapshotOf(1) with { Name = "../x" })));
        ControlScene older = new(featureLevel: FeatureLevels.Second);
        Says("until all managers", older.Refuses(tx => Deploy(tx, 1, SnapshotOf(0))));
    }

    [Theory]
    [InlineData(true, false, "old")]
    [InlineData(true, true, "new")]
    [InlineData(false, false, "new")]
    [InlineData(false, true, "new")]
    public void A_rotated_secret_is_restored_or_named(bool isDeclared, bool isHotReload, string afterwards)
    {
        UsePassword(isDeclared);
        Release(1);
        Release(2);
        Assert.Empty(PlannedNotes());

        SetPassword("new", isHotReload);
        string[] named =
            afterwards == "old" ? [] : ["secret password had revision 1 at the snapshot, and keeps revision 2"];
        Assert.Equal(named, PlannedNotes().Select(static note => note.Split(':')[0]));
        Begin();
        Complete();
        Pass();
        Assert.Equal(afterwards, PasswordOfDatabase());

        // The data that was set aside has seen the new password.
        Assert.Empty(PlannedNotes());
        Begin();
        Complete();
        Pass();
        Assert.Equal("new", PasswordOfDatabase());
    }

    [Fact]
    public void A_secret_with_the_content_of_the_snapshot_is_not_named()
    {
        UsePassword(isDeclared: false);
        Release(1);
        SetPassword("earlier", isHotReload: true);
        Release(2);
        Assert.Empty(PlannedNotes());

        SetPassword("new", isHotReload: false);
        SetPassword("earlier", isHotReload: false);
        Assert.Empty(PlannedNotes());
    }

    [Theory]
    [InlineData(false, "secret password had revision 1")]
    [InlineData(true, "secret password may have changed")]
    public void Below_the_feature_level_secrets_are_not_recorded_but_named(bool isHotReload, string note)
    {
        _scene = new(featureLevel: FeatureLevels.Third);
        _node = _scene.AddNode();
        UsePassword(isDeclared: false);
        Release(1);
        Release(2);
        Assert.Empty(Planned().Secrets);
        Assert.Empty(PlannedNotes());

        SetPassword("new", isHotReload);
        Assert.StartsWith(note, Assert.Single(PlannedNotes()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_held_stack_can_be_removed()
    {
        Release(1);
        Release(2);
        Begin();
        _scene.Do(tx => StackCommands.Remove(tx, Stack.Id));
        Pass();
        Assert.Empty(_scene.State.Stacks);
    }

    private static void Says(string text, ClusterError error) =>
        Assert.Contains(text, error.Message, StringComparison.Ordinal);

    private static ServiceSpec ServiceOf(string name, int version) =>
        new()
        {
            Name = $"app_{name}",
            Labels = Labels.Empty.With(StackRecord.Label, "app"),
            Container = new ContainerSpec { Image = $"{name}:{version}" },
        };

    private StackSpec SpecOf(int version)
    {
        ServiceSpec db = ServiceOf("db", 1) with
        {
            Container = new ContainerSpec
            {
                Image = "db:1",
                Mounts = [Data],
                Secrets = _usedSecrets,
            },
        };
        ServiceSpec migration = ServiceOf("migrate", version) with
        {
            Mode = _migrationMode,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
        };
        ServiceSpec web = ServiceOf("web", version) with
        {
            Mode = _webMode,
            DependsOn = [new(migration.Name, DependencyCondition.Completed), new(db.Name, DependencyCondition.Started)],
        };
        return new StackSpec
        {
            Name = "app",
            Services = [db, migration, web],
            Secrets = _declaredSecrets,
        };
    }

    private void UsePassword(bool isDeclared)
    {
        SecretSpec password = new()
        {
            Kind = SecretKind.Secret,
            Name = "password",
            Content = [.. "old"u8],
        };
        _usedSecrets = [new(SecretKind.Secret, password.Name, default, "password", 0, 0, SecretReference.DefaultMode)];
        if (isDeclared)
        {
            _declaredSecrets = [password with { Labels = Labels.Empty.With(StackRecord.Label, "app") }];
        }
        else
        {
            _scene.Do(tx => SecretCommands.Create(tx, password, _scene.Ids));
        }
    }

    private void SetPassword(string content, bool isHotReload)
    {
        SecretRecord now = _scene.State.FindSecretByName(SecretKind.Secret, "password")!;
        HotReload? reload = isHotReload ? new("") : null;
        _scene.Do(tx =>
            SecretCommands.Update(
                tx,
                now.Kind,
                now.Id,
                now.Meta.Version,
                now.Labels,
                [.. Encoding.UTF8.GetBytes(content)],
                reload,
                _scene.Ids
            )
        );
        Pass();
    }

    private string PasswordOfDatabase()
    {
        TaskTemplate template = _scene.State.GetTemplate(_scene.CurrentOf(Service("db").Id).Single().Template)!;
        return Encoding.UTF8.GetString(
            _scene.State.GetSecret(template.Container.Secrets.Single().Id)!.Content.AsSpan()
        );
    }

    private IReadOnlyList<string> PlannedNotes() => Do(static step => step.Plan(0)).Notes;

    private ServiceRecord Service(string name) => _scene.State.FindServiceByName($"app_{name}")!;

    private StackSnapshot SnapshotOf(int revision) =>
        new($"of-{revision}", revision, [new(Data.Source, _scene.State.GetNode(_node)!.Spec.Name, Identity.IdText)]);

    private Result<StackDeployment> Deploy(WorkingTransaction tx, int version, StackSnapshot snapshot) =>
        SnapshotHistory.Record(tx, "app", snapshot, () => StackCommands.Deploy(tx, SpecOf(version), true, _scene.Ids));

    private void Release(int version, TaskState migration = TaskState.Complete)
    {
        _scene.Do(tx => Deploy(tx, version, SnapshotOf(tx.FindStackByName("app")?.Revision.Number ?? 0)));
        Pass();
        _scene.Report(_scene.CurrentOf(Service("migrate").Id).Single(), migration);
        Pass();
    }

    private StackSnapshot Planned() => Do(static step => step.Plan(0)).Stack.DataRollback!.Target;

    private void Begin() => Do(step => step.Begin(0, Stack.Revision.Number));

    private void Complete()
    {
        Pass();
        Do(static step => step.Restore());
        Do(static step => step.Finish());
        _scene.Settle();
    }

    private StackDeployment Do(Func<DataRollbackCommands, Result<StackDeployment>> step) =>
        _scene.Do(tx => step(new(tx, Stack, _owner, _scene.Ids)));

    private void Refused(string text, Func<DataRollbackCommands, Result<StackDeployment>> step) =>
        Says(text, _scene.Refuses(tx => step(new(tx, Stack, _owner, _scene.Ids))));

    private void Pass()
    {
        for (int second = 0; second < 20; second++)
        {
            _scene.AgentsObey();
            _scene.Advance(TimeSpan.FromSeconds(1));
            ControlInvariants.Check(_scene.State);
        }
    }
}
