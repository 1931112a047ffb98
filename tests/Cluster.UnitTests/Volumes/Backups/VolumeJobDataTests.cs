using Cluster.Backups.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

/// <summary>The engine, and the command for older nodes, with the real restic.</summary>
[Needs("restic")]
public sealed class VolumeJobDataTests : IDisposable
{
    private readonly JobSandbox _sandbox = new();

    public void Dispose() => _sandbox.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Saves_every_change_and_expires_only_backups_of_the_same_volume(bool isOlderNode)
    {
        await BackUpAsync("one", volumeId: 6);
        await BackUpAsync("two", volumeId: 7);
        BackupTags tags = await BackUpAsync("new", volumeId: 7);

        IReadOnlyList<VolumeBackup> backups = VolumeBackup.ParseList(
            await RunAsync(JobSandbox.Job(BackupActions.List, "--host", "db"))
        );
        Assert.Equal(2, backups.Count);
        Assert.Equal(tags, backups[1].About);
        Assert.Contains("set=1", backups[1].Tags);
        Assert.Equal(["one", "new"], [await RestoreAsync(backups[0]), await RestoreAsync(backups[1])]);

        // All versions have the same size and time.
        async Task<BackupTags> BackUpAsync(string content, ulong volumeId)
        {
            BackupTags about = new(new VolumeIdentity(volumeId, 3), 10, Labels.Empty.With("a b", "*,c"));
            _sandbox.Write("run/cluster-snapshot/db", string.Join('\n', about.Format()));
            _sandbox.Write("data/file", content);
            File.SetLastWriteTimeUtc(_sandbox.PathOf("data/file"), DateTime.UnixEpoch);
            string summary = await RunAsync(
                JobSandbox.Repository.Backup(
                    "job",
                    "db",
                    new()
                    {
                        Keep = ["--keep-last=1"],
                        Tags = ["set=1"],
                        Timeout = TimeSpan.Zero,
                    }
                )
            );
            Assert.Matches("snapshot [0-9a-f]+ saved", summary);
            return about;
        }

        async Task<string> RestoreAsync(VolumeBackup backup)
        {
            Directory.Delete(_sandbox.PathOf("data"), recursive: true);
            await RunAsync(JobSandbox.Job(BackupActions.Restore, backup.Id));
            return await File.ReadAllTextAsync(_sandbox.PathOf("data/file"));
        }

        async Task<string> RunAsync(ServiceSpec job) =>
            (await _sandbox.RunAsync(isOlderNode ? BackupJobs.ForAnyNode(job) : job)).OrFail();
    }

    [Fact]
    public async Task A_view_may_have_any_name_and_takes_its_tags_only_from_the_job()
    {
        const string Name = "../secrets/restic-password";
        _sandbox.Write("run/cluster-snapshot/db", "");
        BackupSettings settings = new()
        {
            ViewPath = "/views/1",
            Tags = ["size=3"],
            Keep = ["--keep-last=1"],
        };

        JobResult result = await _sandbox.RunAsync(JobSandbox.Repository.Backup("job", Name, settings));

        result.OrFail();
        Assert.Contains("no backup is deleted", result.Errors, StringComparison.Ordinal);
        VolumeBackup backup = Assert.Single(
            VolumeBackup.ParseList((await _sandbox.RunAsync(JobSandbox.Job(BackupActions.List))).OrFail())
        );
        Assert.Equal(Name, backup.Volume);
        Assert.Equal(["series=volume", "size=3"], backup.Tags);
    }
}
