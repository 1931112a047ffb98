using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Agent.Build.Transfer;

/// <summary>
/// Keeps the chunks that clients have sent, each in a file that is named by its SHA-256. Every read verifies the hash,
/// and a transfer holds what it has read in memory. So a file may be damaged, half written or pruned at any time: the
/// chunk is then sent again. Thread-safe.
/// </summary>
/// <param name="directory">Created by the first write.</param>
/// <param name="timeProvider">Dates the use of chunks.</param>
/// <param name="maxBytes">The size limit. On a disk with little room the limit is lower.</param>
public sealed class FileCache(string directory, TimeProvider timeProvider, long maxBytes = 4L << 30)
{
    private const int BlockBytes = 4096;

    /// <summary>The cache takes at most a quarter of the space that would be free without it.</summary>
    private const int FreeSpaceDivisor = 4;

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private static readonly TimeSpan MaxUnusedTime = TimeSpan.FromDays(7);
    private static readonly TimeSpan PrunePeriod = TimeSpan.FromHours(1);

    /// <summary>A use is recorded only this often, so that repeated builds write nothing to the disk.</summary>
    private static readonly TimeSpan UseResolution = TimeSpan.FromMinutes(10);

    private readonly Lock _pruning = new();

    /// <summary>The bytes that may be added before the next pruning. It starts at 0, as the size is unknown.</summary>
    private long _roomBytes;

    /// <summary>Fills <paramref name="content"/>, which has the chunk's size, if the chunk is here and intact.</summary>
    public bool TryRead(ReadOnlySpan<byte> sha256, Span<byte> content)
    {
        string path = PathOf(sha256);
        if (!File.Exists(path))
        {
            return false;
        }

        try
        {
            using SafeFileHandle file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            if (RandomAccess.Read(file, content, 0) != content.Length || !Matches(sha256, content))
            {
                return false;
            }

            DateTime now = timeProvider.GetUtcNow().UtcDateTime;
            if (now - File.GetLastWriteTimeUtc(file) > UseResolution)
            {
                File.SetLastWriteTimeUtc(path, now);
            }

            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Stores a verified chunk. A failure only means that it must be sent again next time.</summary>
    public void Write(ReadOnlySpan<byte> sha256, ReadOnlySpan<byte> content)
    {
        string path = PathOf(sha256);
        try
        {
            string parent = Path.GetDirectoryName(path)!;
            if (!Directory.Exists(parent))
            {
                Directory.CreateDirectory(directory, OwnerOnly);
                Directory.CreateDirectory(parent);
            }

            // Concurrent writers write the same bytes, so none truncates the file.
            using SafeFileHandle file = File.OpenHandle(
                path,
                FileMode.OpenOrCreate,
                FileAccess.Write,
                FileShare.ReadWrite
            );
            Interlocked.Add(ref _roomBytes, -DiskBytesOf(content.Length));
            RandomAccess.Write(file, content, 0);
            File.SetLastWriteTimeUtc(file, timeProvider.GetUtcNow().UtcDateTime);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk is full, or the directory was just removed.
        }
    }

    /// <summary>Prunes the cache if the writes since the last pruning may have filled it.</summary>
    public Task EnforceLimitAsync(CancellationToken ct) =>
        Interlocked.Read(ref _roomBytes) < 0 ? PruneAsync(ct) : Task.CompletedTask;

    /// <summary>Removes the chunks that were last used before a time, and more if the cache is too large.</summary>
    public Task PruneAsync(DateTimeOffset until, CancellationToken ct) =>
        Task.Factory.StartNew(
            () => Prune(until.UtcDateTime, ct),
            ct,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );

    /// <summary>Removes unused chunks periodically, until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(PrunePeriod, timeProvider, ct);
            await PruneAsync(ct);
        }
    }

    internal static bool Matches(ReadOnlySpan<byte> sha256, ReadOnlySpan<byte> content)
    {
        Span<byte> actual = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(content, actual);
        return actual.SequenceEqual(sha256);
    }

    private Task PruneAsync(CancellationToken ct) => PruneAsync(timeProvider.GetUtcNow() - MaxUnusedTime, ct);

    private void Prune(DateTime until, CancellationToken ct)
    {
        lock (_pruning)
        {
            try
            {
                RemoveOldest(until, ct);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // There is no cache yet, or it was removed meanwhile. The next pruning measures it again.
            }
        }
    }

    private void RemoveOldest(DateTime until, CancellationToken ct)
    {
        long roomBefore = Interlocked.Read(ref _roomBytes);
        List<CachedChunk> chunks = [.. ListFiles(ct).Select(CachedChunk.Of)];
        long usedBytes = chunks.Sum(static chunk => chunk.DiskBytes);
        long freeBytes = new DriveInfo(directory).AvailableFreeSpace;
        long limitBytes = Math.Min(maxBytes, (freeBytes + usedBytes) / FreeSpaceDivisor);

        // Stay well below the limit, or a nearly full cache would be listed again after every write.
        long targetBytes = limitBytes - (limitBytes / 8);
        DateTime? lastRemoved = null;
        foreach (CachedChunk chunk in chunks.OrderBy(static chunk => chunk.UsedAt))
        {
            if (chunk.UsedAt >= until && usedBytes <= targetBytes)
            {
                break;
            }

            lastRemoved = chunk.UsedAt;
            usedBytes -= chunk.DiskBytes;
        }

        // The files are listed twice, because the names of a full cache would take much memory.
        if (lastRemoved is not null)
        {
            foreach (FileInfo file in ListFiles(ct).Where(file => file.LastWriteTimeUtc <= lastRemoved))
            {
                file.Delete();
            }
        }

        // Added and not assigned, so that the writes during the pruning still count.
        Interlocked.Add(ref _roomBytes, limitBytes - usedBytes - roomBefore);
    }

    private IEnumerable<FileInfo> ListFiles(CancellationToken ct)
    {
        foreach (FileInfo file in new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            ct.ThrowIfCancellationRequested();
            yield return file;
        }
    }

    private string PathOf(ReadOnlySpan<byte> sha256)
    {
        string name = Convert.ToHexStringLower(sha256);

        // A scoped client could otherwise test for the files of others, or take them, by their hashes.
        return Path.Join(directory, name.AsSpan(0, 2), name + Runtime.RequestScope.CacheKey);
    }

    private static long DiskBytesOf(long length) => (length + BlockBytes - 1) / BlockBytes * BlockBytes;

    private readonly record struct CachedChunk(DateTime UsedAt, long DiskBytes)
    {
        public static CachedChunk Of(FileInfo file) => new(file.LastWriteTimeUtc, DiskBytesOf(file.Length));
    }
}
