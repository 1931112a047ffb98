using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

public sealed class RestoreStagesTests : IDisposable
{
    private static readonly BackupTags Origin = new(new VolumeIdentity(7, 3), null, Labels.Empty.With("team", "shop"));

    private readonly SnapshotNode _node = new();

    private string[] Spares => Directory.GetFileSystemEntries(_node.Root, ".spare-*");

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task A_new_volume_appears_at_the_commit_with_the_id_and_labels_of_its_backup()
    {
        await using (IVolumeStage stage = await StageAsync())
        {
            Assert.Empty(_node.Store.Named());
            await CommitAsync(stage, keepAs: null);
        }

        VolumeIdentity identity = _node.Store.IdentityOf("db").Identity;
        Assert.Equal("restored", _node.Run("cat file"));
        Assert.Equal(Origin.Identity.Id, identity.Id);
        Assert.True(identity.Generation > Origin.Identity.Generation);
        Assert.Equal(Origin.Labels, _node.Store.SettingsOf("db").Labels);
        Assert.Empty(Spares);
    }

    [Fact]
    public async Task An_existing_volume_keeps_its_id_and_its_files_become_a_snapshot()
    {
        _node.Run("printf current >file");
        VolumeIdentity before = _node.Store.IdentityOf("db").Identity;
        await using (IVolumeStage stage = await StageAsync())
        {
            await CommitAsync(stage, "before");
        }

        await _node.Snapshots.RestoreAsNewAsync("db", "before", "old", CancellationToken.None);
        Assert.Equal("restored", _node.Run("cat file"));
        Assert.Equal("current", _node.Run("cat file", "old"));
        Assert.True(_node.Store.IdentityOf("db").Identity.Satisfies(before.Next(0)));
        Assert.Empty(Spares);
    }

    [Theory]
    [InlineData(null, false, "was created on this node")]
    [InlineData("before", true, "is in use")]
    public async Task A_refused_commit_changes_nothing(string? keepAs, bool isRunning, string reason)
    {
        _node.Run("printf current >file");
        if (isRunning)
        {
            _node.Running.Add("container");
        }

        await using (IVolumeStage stage = await StageAsync())
        {
            RuntimeException refusal = await Assert.ThrowsAsync<RuntimeException>(() => CommitAsync(stage, keepAs));
            Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal("current", _node.Run("cat file"));
        Assert.Empty(await _node.Snapshots.ListAsync(CancellationToken.None));
        Assert.Empty(Spares);
    }

    [Fact]
    public async Task A_stage_becomes_a_volume_only_when_no_job_can_write_to_it()
    {
        await using IVolumeStage stage = await StageAsync();
        string lease = Path.Combine(stage.LeasePath, BackupJobLayout.LeaseFile);
        using (File.OpenHandle(lease, FileMode.Open, FileAccess.Read, FileShare.None))
        {
            await Assert.ThrowsAsync<RuntimeException>(() => CommitAsync(stage, keepAs: null));
        }

        Assert.Empty(_node.Store.Named());
        await CommitAsync(stage, keepAs: null);
        Assert.False(File.Exists(lease));
    }

    [Fact]
    public async Task A_job_writes_only_to_a_stage_that_no_other_job_has_used()
    {
        using JobSandbox sandbox = new();
        sandbox.Fake("restic", "touch $ROOT/ran");
        sandbox.Write("run/restore/lease", "");
        ServiceSpec job = JobSandbox.Job(BackupActions.Restore, "ab");

        (await sandbox.RunAsync(job)).AssertFailed("another job");
        File.Delete(sandbox.PathOf("data/file"));
        using (File.OpenHandle(sandbox.PathOf("run/restore/lease"), FileMode.Open, FileAccess.Read, FileShare.None))
        {
            (await sandbox.RunAsync(job)).AssertFailed("another job");
        }

        Assert.False(File.Exists(sandbox.PathOf("ran")));
        (await sandbox.RunAsync(job)).OrFail();
        Assert.True(File.Exists(sandbox.PathOf("ran")));
    }

    [Fact]
    public async Task A_restart_discards_the_stage()
    {
        await using IVolumeStage stage = await StageAsync();
        _node.Restart();
        Assert.Empty(Spares);
        await Assert.ThrowsAsync<RuntimeException>(() => CommitAsync(stage, keepAs: null));
        Assert.Empty(_node.Store.Named());
    }

    [Fact]
    public async Task A_backup_that_cannot_fit_is_refused_before_the_download()
    {
        RuntimeException refusal = await Assert.ThrowsAsync<RuntimeException>(() =>
            _node.Snapshots.StageAsync("db", 1L << 60, CancellationToken.None)
        );
        Assert.Contains("too full", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Spares);
    }

    [Fact]
    public async Task Containers_wait_while_their_volume_is_closed()
    {
        Task opened;
        using (_node.Snapshots.Close("db"))
        {
            opened = _node.Snapshots.Gates.WaitUntilOpenAsync("db", CancellationToken.None);
            await _node.Snapshots.Gates.WaitUntilOpenAsync("other", CancellationToken.None);
            Assert.Throws<RuntimeException>(() => _node.Snapshots.Close("db"));
            Assert.False(opened.IsCompleted);
        }

        await opened;
    }

    [Fact]
    public async Task An_archive_that_ends_between_two_files_creates_no_volume()
    {
        _node.Run("echo 1 >a; echo 2 >b; tar -cf whole a b; head -c 1024 whole >cut", ".local");
        await using FileStream archive = File.OpenRead(Path.Combine(_node.Root, ".local/cut"));
        RuntimeException refusal = await Assert.ThrowsAsync<RuntimeException>(() =>
            _node.Snapshots.LoadAsync("db", archive, CancellationToken.None)
        );
        Assert.Contains("incomplete", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_node.Store.Named());
    }

    private async Task<IVolumeStage> StageAsync()
    {
        IVolumeStage stage = await _node.Snapshots.StageAsync("db", 0, CancellationToken.None);
        await File.WriteAllTextAsync(Path.Combine(stage.Path, "file"), "restored");
        return stage;
    }

    private Task CommitAsync(IVolumeStage stage, string? keepAs) =>
        _node.Snapshots.CommitAsync(stage.Id, "db", keepAs, Origin, CancellationToken.None);
}
