using Cluster.Backups.Catalog;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes.Backups;

/// <summary>A lock that the real restic leaves behind would hold up the jobs that follow for 30 minutes.</summary>
[Needs("restic")]
public sealed class StaleLockTests : IDisposable
{
    /// <summary>A lock is named after its SHA-256 hash. A file with another name is still being written.</summary>
    private static readonly string LockPattern = new('?', 64);

    private readonly JobSandbox _sandbox = new();

    private string LockDirectory => _sandbox.PathOf("repository/locks");

    private string[] Locks => Directory.GetFiles(LockDirectory, LockPattern);

    public void Dispose() => _sandbox.Dispose();

    [Theory]
    [InlineData(": >$ROOT/stop; exec sleep 600", "interrupted")]
    [InlineData("echo 'out of memory' >&2; exit 137", "out of memory")]
    public async Task A_job_that_ends_early_removes_the_lock_of_its_restic(string ending, string reason)
    {
        _sandbox.Fake(
            "restic",
            $$"""
            [ "$1" = backup ] || exec restic "$@"
            mkfifo "$ROOT/input"
            restic backup --stdin <>"$ROOT/input" &
            until [ -e {{LockDirectory}}/{{LockPattern}} ]; do kill -0 $! || exit; sleep 0.01; done
            kill -KILL $!
            wait
            {{ending}}
            """
        );

        using CancellationTokenSource stop = new();
        Task<JobResult> job = _sandbox.RunAsync(JobSandbox.Repository.Backup("job", "db", new()), stop.Token);
        await _sandbox.WaitForFileAsync("stop", job);
        await stop.CancelAsync();

        (await job).AssertFailed(reason);
        Assert.Empty(Locks);
    }

    [Fact]
    public async Task An_interrupted_cluster_backup_removes_only_its_own_lock()
    {
        (await _sandbox.RunAsync(JobSandbox.Job(BackupActions.Check))).OrFail();
        string location = _sandbox.PathOf("repository");
        using LocalRepository repository = new(
            new CliContext
            {
                RawOutput = TextWriter.Null,
                RawError = TextWriter.Null,
                Time = new HeldTime(LocalRepository.UnlockTimeout),
            },
            location,
            location,
            new Dictionary<Credential, byte[]> { [Credential.Password] = "secret"u8.ToArray() }
        );
        TaskCompletionSource finish = new();
        Task other = repository.WriteAsync("other", ["other"], WriteLaterAsync, CancellationToken.None);
        await WaitForLocksAsync(1, other);
        string[] lockOfOther = Locks;

        using CancellationTokenSource stop = new();
        Task interrupted = repository.WriteAsync("part", ["part"], _ => finish.Task, stop.Token);
        await WaitForLocksAsync(2, interrupted);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => interrupted);
        string[] remaining = Locks;
        finish.SetResult();
        await other;

        Assert.Equal(lockOfOther, remaining);

        async Task WriteLaterAsync(Stream input)
        {
            await finish.Task;
            await input.WriteAsync("content"u8.ToArray());
        }
    }

    private async Task WaitForLocksAsync(int count, Task writing)
    {
        while (Locks.Length < count)
        {
            Assert.False(writing.IsCompleted, writing.Exception?.Message);
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System);
        }
    }
}
