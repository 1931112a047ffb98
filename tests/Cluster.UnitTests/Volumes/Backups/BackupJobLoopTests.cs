using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

public sealed class BackupJobLoopTests
{
    /// <summary>The script that commit d3ed8b64 stores in its jobs.</summary>
    private const string ReleasedScript = """
        volume=$1; shift
        restic cat config >/dev/null 2>/tmp/why || restic init || (cat /tmp/why >&2; exit 1)
        restic unlock --quiet
        restic backup --host "$volume" --ignore-inode /data
        [ $# = 0 ] || restic forget --quiet --host "$volume" --prune "$@"
        """;

    [Fact]
    public void A_released_job_gets_the_current_script_without_running()
    {
        ControlScene scene = new();
        ServiceId id = AddScheduled(scene, ReleasedScript);
        ServiceId edited = AddScheduled(scene, ReleasedScript + "; echo done", "edited");
        scene.Advance(TimeSpan.FromSeconds(1));

        ServiceRecord job = scene.State.GetService(id)!;
        ContainerSpec container = scene.State.GetTemplate(job.Template)!.Container;
        Assert.Equal(BackupJobs.CommandOf(BackupScripts.Backup), container.Command);
        Assert.Equal(["db", "--keep-last=2"], container.Args);
        Assert.Equal(["BACKUP_TIMEOUT=43200", "BACKUP_SERIES=volume"], container.Env);
        Assert.Equal(BackupJobs.StopGracePeriod, container.StopGracePeriod);
        Assert.Empty(scene.State.TasksOfService(id));
        Assert.EndsWith(
            "echo done",
            scene.State.GetService(edited)!.Spec.Container.Command[2],
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void The_previous_feature_level_leaves_the_script_alone()
    {
        ControlScene scene = new(featureLevel: FeatureLevels.Second);
        ServiceId id = AddScheduled(scene, ReleasedScript);
        scene.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(ReleasedScript, scene.State.GetService(id)!.Spec.Container.Command[2]);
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

    private static ServiceId AddScheduled(ControlScene scene, string script, string name = "backup-db")
    {
        return scene.AddService(name, 1, AsBackupJob);

        ServiceSpec AsBackupJob(ServiceSpec spec)
        {
            ContainerSpec container = spec.Container with
            {
                Command = ["/bin/sh", "-ec", script, "backup"],
                Args = ["db", "--keep-last=2"],
                Env = [],
            };
            return spec with
            {
                Mode = ServiceMode.ReplicatedJob,
                Schedule = new JobSchedule { Cron = "0 3 29 2 *" },
                Labels = Labels.Empty.With(VolumeSnapshotNames.BackupLabel, "db"),
                Container = container,
            };
        }
    }
}
