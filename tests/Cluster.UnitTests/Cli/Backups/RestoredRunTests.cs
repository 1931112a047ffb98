using Cluster.Control.Api;
using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>The run that made a backup has its real outcome in the restored cluster.</summary>
public sealed class RestoredRunTests
{
    private readonly ControlScene _scene = new();
    private readonly NodeId _oldNode;
    private readonly ServiceId _job;

    public RestoredRunTests()
    {
        _oldNode = _scene.AddNode("old");
        _job = _scene.AddService("cluster-backup", 1, AsBackupJob);
        _scene.Advance(TimeSpan.FromDays(1));
        _scene.AgentsObey();
        Assert.Equal(TaskState.Running, Assert.Single(_scene.TasksOf(_job)).Status.State);
    }

    private JobStatus Job => _scene.State.GetService(_job)!.Job!;

    [Fact]
    public void A_complete_backup_is_the_last_success_and_is_not_repeated()
    {
        ClusterTime completedAt = _scene.Now + TimeSpan.FromMinutes(5);

        Restore(completedAt);

        Assert.False(Job.IsFailing());
        Assert.Equal(completedAt, Job.LastSuccess()?.EndedAt);
        Assert.Equal(TaskState.Complete, Assert.Single(_scene.TasksOf(_job)).Status.State);
    }

    [Fact]
    public void A_failed_backup_stays_a_failure()
    {
        Restore(completedAt: default);

        Assert.True(Job.IsFailing());
        Assert.Null(Job.LastSuccess());
    }

    private static ServiceSpec AsBackupJob(ServiceSpec spec) =>
        spec with
        {
            Mode = ServiceMode.ReplicatedJob,
            Restart = new RestartPolicy { Condition = RestartCondition.None },
            Schedule = new JobSchedule { Cron = "0 0 * * *" },
            Labels = Labels.Empty.With(BackupLabels.Schedule, ""),
        };

    private void Restore(ClusterTime completedAt)
    {
        _scene.Sleep(TimeSpan.FromHours(1));
        SetRestore(new PendingRestore("abc") { CompletedAt = completedAt });
        NodeId survivor = _scene.AddNode("new", role: NodeRole.Manager);
        _scene.Change(t => RecoveryCommands.KeepOneManager(t, t.GetNode(survivor)!));
        _scene.Do(t => NodeCommands.Remove(t, _oldNode, force: true));
        _scene.Settle();
        SetRestore(null);
        _scene.AgentsObey();
    }

    private void SetRestore(PendingRestore? restore) =>
        _scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { Restore = restore } }));
}
