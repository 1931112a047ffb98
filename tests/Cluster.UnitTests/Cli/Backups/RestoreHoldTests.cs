using Cluster.Model.Backups;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Store.Snapshots;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Cli.Backups;

/// <summary>A cluster that is being restored starts nothing before its time.</summary>
public sealed class RestoreHoldTests
{
    private readonly OldCluster _old = new();

    private ControlScene Scene => _old.Scene;

    [Fact]
    public void The_uploaded_state_is_the_saved_one_with_the_restore()
    {
        Scene.AddNode();
        _old.AddService("web", null, 2);
        PendingRestore restore = new("abc") { CompletedAt = Scene.Now, Volumes = Labels.Empty.With("snapshot", "w1") };

        using MemoryStream content = new(_old.Save().WithRestore(restore));
        StoreSnapshot state = StateReader.Read(content, CancellationToken.None);

        Assert.Equal(Scene.State.Cluster!.Spec with { Restore = restore }, state.Cluster!.Spec);
        Assert.Equal(Scene.State.Services, state.Services);
    }

    [Fact]
    public void Services_wait_for_the_data_and_backups_for_the_end()
    {
        Scene.AddNode();
        SetRestore(new PendingRestore("abc"));
        ServiceId[] services =
        [
            Add("download", BackupJobs.TemporaryLabel),
            Scene.AddService("agent", 1, spec => spec with { Mode = ServiceMode.Global }),
            Add("cluster-backup", BackupLabels.Schedule),
            Add("backup-data", VolumeSnapshotNames.BackupLabel),
            Scene.AddService("drill", 1, spec =>
                spec with
                {
                    Mode = ServiceMode.ReplicatedJob,
                    Labels = Labels.Empty.With(BackupLabels.Drill, "all"),
                }
            ),
        ];
        Scene.AgentsObey();
        Assert.Equal([true, false, false, false, false], services.Select(IsRunning));
        Assert.Equal("the restore of backup abc is not complete", Scene.CurrentOf(services[1])[0].Status.Error);

        SetRestore(new PendingRestore("abc") { HasData = true });
        Assert.Equal([true, true, false, false, false], services.Select(IsRunning));

        SetRestore(null);
        Assert.Equal([true, true, true, true, true], services.Select(IsRunning));
    }

    private ServiceId Add(string name, string label) =>
        Scene.AddService(name, 1, spec => spec with { Labels = Labels.Empty.With(label, "") });

    private bool IsRunning(ServiceId service) => Scene.CurrentOf(service)[0].Status.State == TaskState.Running;

    private void SetRestore(PendingRestore? restore)
    {
        Scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { Restore = restore } }));
        Scene.AgentsObey();
    }
}
