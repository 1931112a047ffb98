using Cluster.Backups.Volumes;
using Cluster.Model;
using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Cluster.UnitTests.Architecture;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

public sealed class BackupJobLoopTests
{
    /// <summary>The script that commit d3ed8b64 stores in its jobs.</summary>
    private const string SecondScript = """
        volume=$1; shift
        restic cat config >/dev/null 2>/tmp/why || restic init || (cat /tmp/why >&2; exit 1)
        restic unlock --quiet
        restic backup --host "$volume" --ignore-inode /data
        [ $# = 0 ] || restic forget --quiet --host "$volume" --prune "$@"
        """;

    /// <summary>The script that commit 3f94be66 stores in its jobs.</summary>
    private static readonly string ThirdScript = File.ReadAllText(
        Path.Combine(Sources.Root, "tests/Cluster.UnitTests/Volumes/Backups/third-release-script.txt")
    );

    private static readonly ValueList<string> Engine = ["/opt/cluster/cluster", "backup", "volume-job", "--", "backup"];

    [Fact]
    public void Released_jobs_get_the_engine_without_running()
    {
        ControlScene scene = new();
        Upgrade(scene, scene.AddNode());
        ServiceId second = AddScheduled(scene, "second", SecondScript);
        ServiceId third = AddScheduled(scene, "third", ThirdScript, "BACKUP_TIMEOUT=60", "BACKUP_SERIES=volume");
        scene.Advance(TimeSpan.FromSeconds(1));

        foreach (ServiceId id in (ServiceId[])[second, third])
        {
            ContainerSpec container = ContainerOf(scene, id);
            Assert.Equal(Engine, container.Command);
            Assert.Equal(["db", "--keep-last=2"], container.Args);
            Assert.Contains("BACKUP_SERIES=volume", container.Env);
            Assert.NotNull(container.Labels.Get(BackupLabels.Engine));
            Assert.Null(container.Labels.Get(BackupLabels.Cli));
            Assert.Equal(BackupJobs.StopGracePeriod, container.StopGracePeriod);
            Assert.Empty(scene.State.TasksOfService(id));
        }

        Assert.Contains("BACKUP_TIMEOUT=43200", ContainerOf(scene, second).Env);
        Assert.Equal("BACKUP_TIMEOUT=60", Assert.Single(ContainerOf(scene, third).Env, IsTimeout));

        static bool IsTimeout(string variable) => variable.StartsWith("BACKUP_TIMEOUT", StringComparison.Ordinal);
    }

    [Fact]
    public void Edited_jobs_stay_as_they_are()
    {
        ControlScene scene = new();
        Upgrade(scene, scene.AddNode());
        ServiceId[] edited =
        [
            AddScheduled(scene, "second", SecondScript + "; echo done"),
            AddScheduled(scene, "third", "echo begun\n" + ThirdScript),
            AddScheduled(scene, "rest", ThirdScript, "RESTIC_REPOSITORY=rest:http://127.0.0.1/"),
            AddScheduled(scene, "password", ThirdScript, "RESTIC_PASSWORD_FILE=/run/secrets/other"),
        ];
        ServiceSpec[] before = [.. edited.Select(id => scene.State.GetService(id)!.Spec)];

        scene.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(before, edited.Select(id => scene.State.GetService(id)!.Spec));
    }

    [Fact]
    public void Jobs_wait_for_the_feature_level_and_for_the_nodes_that_may_run_them()
    {
        ControlScene scene = new(featureLevel: FeatureLevels.Third);
        NodeId first = scene.AddNode("w1");
        NodeId last = scene.AddNode("w2");
        ServiceId second = AddScheduled(scene, "second", SecondScript);
        ServiceId third = AddScheduled(scene, "third", ThirdScript);
        ServiceId pinned = AddScheduled(scene, "pinned", ThirdScript);
        scene.Update(pinned, spec => JobRunner.On(spec, first.ToString()));
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(SecondScript, ContainerOf(scene, second).Command[2]);

        scene.RaiseTo(FeatureLevels.Fourth);
        Upgrade(scene, first);
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(OlderNodeCommand.Of(BackupActions.Backup), ContainerOf(scene, second).Command);
        Assert.Equal(ThirdScript, ContainerOf(scene, third).Command[2]);
        Assert.Equal(Engine, ContainerOf(scene, pinned).Command);

        Upgrade(scene, last);
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Engine, ContainerOf(scene, second).Command);
        Assert.Equal(Engine, ContainerOf(scene, third).Command);
    }

    [Fact]
    public void A_running_backup_ends_before_its_job_changes()
    {
        ControlScene scene = new();
        NodeId node = scene.AddNode();
        ServiceId id = AddScheduled(scene, "third", ThirdScript);
        scene.Update(id, static spec => spec with { Schedule = new JobSchedule { Cron = "1 0 * * *" } });
        scene.Advance(TimeSpan.FromSeconds(61));
        scene.Report(Assert.Single(scene.TasksOf(id)), TaskState.Running);

        Upgrade(scene, node);
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ThirdScript, ContainerOf(scene, id).Command[2]);

        scene.Report(Assert.Single(scene.TasksOf(id)), TaskState.Complete);
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Engine, ContainerOf(scene, id).Command);
    }

    [Fact]
    public void A_job_with_the_engine_waits_for_a_node_that_has_it()
    {
        ControlScene scene = new();
        NodeId node = scene.AddNode();
        ServiceId id = scene.AddService("list", 1, static spec =>
            spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Container = BackupJobs.WithEngine(spec.Container, BackupActions.List),
            }
        );
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Contains(
            "too old for this backup job",
            Assert.Single(scene.TasksOf(id)).Status.Error,
            StringComparison.Ordinal
        );

        Upgrade(scene, node);
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(node, Assert.Single(scene.TasksOf(id)).NodeId);
    }

    [Fact]
    public void The_job_of_a_killed_command_is_removed()
    {
        ControlScene scene = new();
        ServiceId id = scene.AddService("volume-restore", 1, spec =>
            spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Labels = Labels.Empty.With(BackupJobs.TemporaryLabel, ""),
            }
        );
        scene.Advance(TimeSpan.FromDays(1));
        Assert.False(scene.State.GetService(id)!.Removing);

        scene.Advance(TimeSpan.FromDays(7));
        Assert.Null(scene.State.GetService(id));
    }

    private static ContainerSpec ContainerOf(ControlScene scene, ServiceId id) =>
        scene.State.GetTemplate(scene.State.GetService(id)!.Template)!.Container;

    private static void Upgrade(ControlScene scene, NodeId id) =>
        scene.SetNode(id, static node =>
            node with
            {
                Description = node.Description with { FeatureLevel = FeatureLevels.Fourth },
            }
        );

    /// <summary>A variable replaces the released one of its name.</summary>
    private static ServiceId AddScheduled(ControlScene scene, string name, string script, params string[] variables)
    {
        string[] all =
        [
            .. variables,
            "RESTIC_REPOSITORY=/repository",
            "RESTIC_PASSWORD_FILE=/run/secrets/restic-password",
        ];
        return scene.AddService(name, 1, AsBackupJob);

        ServiceSpec AsBackupJob(ServiceSpec spec)
        {
            ContainerSpec container = spec.Container with
            {
                Command = ["/bin/sh", "-ec", script, "backup"],
                Args = ["db", "--keep-last=2"],
                Env = [.. all.DistinctBy(static variable => variable.Split('=')[0])],
            };
            return spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Schedule = new JobSchedule { Cron = "0 3 29 2 *" },
                Labels = Labels
                    .Empty.With(VolumeSnapshotNames.BackupLabel, "db")
                    .With(BackupLabels.Address, "/backups"),
                Container = container,
            };
        }
    }
}
