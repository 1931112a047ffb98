using System.Collections.Concurrent;
using Cluster.Containers.Volumes;
using Cluster.Model.Volumes;
using Cluster.Volumes.Pool;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Backups;

/// <summary>
/// The hidden directories into which backups are restored. Each is a spare of the <see cref="VolumeStore"/>: it becomes
/// a volume by one rename without a copy, and the next start of the daemon deletes it otherwise. Thread-safe.
/// </summary>
internal sealed class RestoreStages(VolumeStore store, VolumePool pool, TimeProvider time)
{
    /// <summary>A restore gives up before it takes the last space from running services.</summary>
    private const long MinFreeBytes = 128L << 20;

    private const int MaxDeleteAttempts = 30;

    private static readonly TimeSpan WatchPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryPeriod = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, string> _trees = new(StringComparer.Ordinal);

    /// <summary>Blocks on the disk.</summary>
    /// <param name="replaces">Whether an existing volume will be replaced, which needs the pool for its snapshot.</param>
    /// <param name="sizeBytes">The space that the files need, or 0.</param>
    public IVolumeStage Create(bool replaces, long sizeBytes)
    {
        using WorkDirectory? work = replaces || pool.IsMounted ? pool.Begin() : null;
        bool isInPool = work is not null && pool.IsMounted;
        if (isInPool)
        {
            pool.MakeRoom(sizeBytes);
        }

        string tree = store.CreateSpare(isInPool ? pool.Trees : null);
        string? lease = null;
        try
        {
            pool.Quotas.Enroll(tree);
            RequireSpace(tree, sizeBytes);
            lease = Directory.CreateDirectory(tree + BackupJobLayout.LeaseSuffix).FullName;
            File.WriteAllBytes(Path.Combine(lease, BackupJobLayout.LeaseFile), []);
        }
        catch
        {
            VolumeStore.DeleteTree(tree);
            if (lease is not null)
            {
                VolumeStore.DeleteTree(lease);
            }

            throw;
        }

        Stage stage = new(this, tree, lease, time);
        _trees[stage.Id] = tree;
        return stage;
    }

    /// <summary>Hands the tree of a stage over to the caller, who must delete it or make a volume of it.</summary>
    public string Take(string id)
    {
        if (_trees.TryGetValue(id, out string? tree))
        {
            EndLease(Path.Combine(tree + BackupJobLayout.LeaseSuffix, BackupJobLayout.LeaseFile));
        }

        return _trees.TryRemove(id, out tree) ? tree : throw Discarded();
    }

    private static RuntimeException Discarded() =>
        new("the node has discarded the downloaded files: restore again", IsTemporary: false);

    /// <summary>Fails while a job writes to the stage, and keeps any other from beginning.</summary>
    private static void EndLease(string file)
    {
        try
        {
            using SafeFileHandle locked = File.OpenHandle(file, FileMode.Open, FileAccess.Read, FileShare.None);
            File.Delete(file);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw Discarded();
        }
        catch (IOException e)
        {
            throw new RuntimeException("the backup is still being downloaded", IsTemporary: false, e);
        }
    }

    private static void RequireSpace(string tree, long sizeBytes)
    {
        long free = new DriveInfo(tree).AvailableFreeSpace;
        if (free >= sizeBytes + MinFreeBytes)
        {
            return;
        }

        string need = sizeBytes > 0 ? $"the backup needs {sizeBytes >> 20} MiB beside the current files, and " : "";
        throw new RuntimeException(
            $"the disk of the node's volumes is too full for the restore: {need}{free >> 20} MiB are free, "
                + $"of which {MinFreeBytes >> 20} MiB must stay free",
            IsTemporary: false
        );
    }

    private sealed class Stage(RestoreStages stages, string tree, string lease, TimeProvider time) : IVolumeStage
    {
        public string Id { get; } = System.IO.Path.GetFileName(tree);

        public string Path { get; } = Directory.ResolveLinkTarget(tree, returnFinalTarget: true)?.FullName ?? tree;

        public string LeasePath => lease;

        public async Task WatchAsync(CancellationToken ct)
        {
            // Otherwise the commit would wait for all the data that the page cache has collected.
            Task flushing = Task.CompletedTask;
            try
            {
                while (true)
                {
                    await Task.Delay(WatchPeriod, time, ct);
                    if (!stages._trees.ContainsKey(Id))
                    {
                        continue;
                    }

                    if (flushing.IsCompleted)
                    {
                        await flushing;
                        flushing = Task.Run(() => Interop.SyncFileSystem(Path), ct);
                    }

                    RequireSpace(Path, sizeBytes: 0);
                }
            }
            catch (IOException e)
            {
                throw new RuntimeException($"cannot store the restored files: {e.Message}", IsTemporary: false, e);
            }
            finally
            {
                await flushing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        public async ValueTask DisposeAsync()
        {
            await DeleteAsync(lease);
            if (stages._trees.TryRemove(Id, out _))
            {
                await DeleteAsync(tree);
            }
        }

        /// <summary>The job keeps creating files until it notices that its lease is gone.</summary>
        private async Task DeleteAsync(string spare)
        {
            for (int attempt = 0; attempt < MaxDeleteAttempts; attempt++)
            {
                try
                {
                    await Task.Run(() => VolumeStore.DeleteTree(spare));
                    return;
                }
                catch (Exception e) when (e is IOException or UnauthorizedAccessException)
                {
                    await Task.Delay(RetryPeriod, time);
                }
            }
        }
    }
}
