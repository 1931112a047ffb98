using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Xunit;

namespace Cluster.UnitTests.Raft.Storage;

/// <summary>Any operation on the disk may fail. What was synced before stays; what failed was never acknowledged; opening again works.</summary>
public sealed class FileRaftStorageFailureTests : IDisposable
{
    private readonly TemporaryStorage _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Keeps_what_was_synced_whichever_operation_fails()
    {
        var failures = 0;
        for (var failing = 1; ; failing++)
        {
            _directory.Erase();
            var disk = new FailingDiskFiles(failing);
            var acknowledged = RunUntilFailure(disk);
            using (var storage = _directory.Open(segmentBytes: 4096))
            {
                Assert.True(storage.Recovered.Last.Index >= acknowledged, $"operation {failing}: {storage.Recovered.Last} after {acknowledged}");
                Assert.Empty(_directory.Files("*.tmp"));
                storage.Persist(new PersistBatch(
                    99, new HardState(9, default, 0), null, RaftStorageContract.Entries(storage.Recovered.Last.Index + 1, 9, 1)));
            }

            if (!disk.HasStruck)
                break;
            failures++;
        }

        Assert.True(failures > 50);
    }

    [Fact]
    public void Refuses_everything_after_a_failed_sync()
    {
        var disk = new FailingDiskFiles(0);
        using var storage = _directory.Open(disk: disk);
        disk.FailNext();
        var batch = new PersistBatch(1, null, null, RaftStorageContract.Entries(1, 1, 1));

        Assert.Equal(RaftStorageError.DiskFull, Assert.Throws<RaftStorageException>(() => storage.Persist(batch)).Error);
        Assert.True(storage.HasFailed);
        Assert.Throws<RaftStorageException>(() => storage.Append(batch));
        Assert.Throws<RaftStorageException>(storage.Sync);
    }

    [Fact]
    public void Waits_for_room_and_takes_terms_votes_and_beginnings_meanwhile()
    {
        var disk = new FullDiskFiles();
        ulong stored = 0;
        using (var storage = _directory.Open(disk: disk))
        {
            disk.IsFull = true;
            RaftStorageException? full = null;
            while (full is null)
            {
                try
                {
                    storage.Persist(new PersistBatch(
                        stored + 1, new HardState(1, default, stored), null, RaftStorageContract.Entries(stored + 1, 1, 1, bytes: 500)));
                    stored++;
                }
                catch (RaftStorageException e)
                {
                    full = e;
                }
            }

            Assert.Equal((RaftStorageError.DiskFull, true, false), (full.Error, full.MayBeRepeated, storage.HasFailed));
            Assert.Empty(_directory.Files("*.tmp"));
            storage.Persist(new PersistBatch(
                stored + 1, new HardState(2, new MemberId(4), stored), null, [new LogEntry(stored + 1, 2, EntryKind.Empty, default)]));
        }

        // A start needs no room either, and what was refused is taken when there is some.
        using (var storage = _directory.Open(disk: disk))
        {
            Assert.Equal((stored + 1, 2UL), (storage.Recovered.Last.Index, storage.Recovered.HardState.Term));
            var next = new PersistBatch(1, null, null, RaftStorageContract.Entries(stored + 2, 2, 1, bytes: 5_000));
            Assert.True(Assert.Throws<RaftStorageException>(() => storage.Persist(next)).MayBeRepeated);
            disk.IsFull = false;
            storage.Persist(next);
        }

        using var again = _directory.Open();
        Assert.Equal(stored + 2, again.Recovered.Last.Index);
    }

    [Fact]
    public void Survives_a_snapshot_that_cannot_be_written()
    {
        var disk = new FailingDiskFiles(0);
        using var storage = _directory.Open(disk: disk);
        using (var writer = storage.CreateSnapshot(new SnapshotMetadata(new LogPosition(1, 1), Membership.Empty)))
        {
            writer.Content.Write("state"u8);
            disk.FailNext();
            Assert.Throws<RaftStorageException>(writer.Commit);
        }

        Assert.Empty(_directory.Files("snap-*"));
        Assert.False(storage.HasFailed);
        storage.Persist(new PersistBatch(1, null, null, RaftStorageContract.Entries(1, 1, 1)));
    }

    /// <summary>There is no room for more files.</summary>
    private sealed class FullDiskFiles : DiskFiles
    {
        public bool IsFull { get; set; }

        public override void Allocate(Microsoft.Win32.SafeHandles.SafeFileHandle file, long length, string path)
        {
            if (IsFull)
                throw new RaftStorageException($"Cannot allocate {path}: No space left on device.", RaftStorageError.DiskFull);
            base.Allocate(file, length, path);
        }
    }

    private ulong RunUntilFailure(DiskFiles disk)
    {
        ulong acknowledged = 0;
        try
        {
            using var storage = _directory.Open(segmentBytes: 4096, disk);
            for (ulong i = 1; i <= 30; i++)
            {
                storage.Persist(new PersistBatch(i, new HardState(1, default, 0), null, RaftStorageContract.Entries(i, 1, 1, bytes: 300)));
                acknowledged = i;
                if (i % 10 != 0)
                    continue;
                var snapshot = new SnapshotMetadata(new LogPosition(i, 1), Membership.Empty);
                using (var writer = storage.CreateSnapshot(snapshot))
                    writer.Commit();
                storage.Persist(new PersistBatch(i, null, new SnapshotMark(snapshot.Position, i - 2, ResetsLog: false), []));
            }
        }
        catch (RaftStorageException)
        {
            // What the test is about.
        }

        return acknowledged;
    }
}
