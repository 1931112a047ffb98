using System.Collections.Concurrent;
using System.Text;
using Cluster.Volumes.Snapshots;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Checksums;

/// <summary>
/// Compares stored content files with their manifest, whose snapshot the caller holds. An instance does not read a
/// file again that it has found sound, since snapshots share files. Its methods block on the disk.
/// </summary>
internal sealed class ContentCheck(SnapshotStore shelf)
{
    private const int Threads = 4;
    private const long StepBytes = 32L * FileRanges.ChunkBytes;

    private readonly ConcurrentDictionary<Guid, ulong> _sound = [];

    /// <summary>If set, the check runs on one thread, and takes this long at least for each MiB.</summary>
    public TimeSpan PausePerMiB { get; init; }

    /// <summary>Marks the files that are missing or have another size. It reads no content.</summary>
    public static void MarkIncomplete(SnapshotStore shelf, Manifest manifest)
    {
        foreach (TreeEntry file in manifest.Contents)
        {
            if (FindSizeFault(shelf, file) is { } fault)
            {
                shelf.Health.MarkDamaged(file.Content, fault);
            }
        }
    }

    public static string? FindSizeFault(SnapshotStore shelf, TreeEntry file)
    {
        FileInfo stored = new(shelf.PathOf(file.Content));
        if (!stored.Exists)
        {
            return DamagedFile.Missing;
        }

        return stored.Length == file.Size ? null : DamagedFile.WrongSize;
    }

    /// <summary>Reads what the current move has not verified yet, and marks the damage.</summary>
    public List<DamagedFile> MarkUnverified(Manifest manifest, CancellationToken ct) =>
        Mark([.. manifest.Contents.Where(file => !shelf.Health.IsVerified(file.Content))], ct);

    /// <summary>Reads the files, and records the results in the store's <see cref="ContentHealth"/>.</summary>
    public List<DamagedFile> Mark(IReadOnlyList<TreeEntry> files, CancellationToken ct)
    {
        List<DamagedFile> damaged = Find(files, ct);
        HashSet<Guid> contents = [.. damaged.Select(static file => file.Entry.Content)];
        foreach (DamagedFile file in damaged)
        {
            shelf.Health.MarkDamaged(file.Entry.Content, file.Fault);
        }

        // Without a checksum, the right size proves nothing.
        foreach (TreeEntry file in files.Where(file => file.Checksum is not null && !contents.Contains(file.Content)))
        {
            shelf.Health.ClearDamage(file.Content);
            shelf.Health.MarkVerified(file.Content);
        }

        return damaged;
    }

    /// <summary>Reads the files, and changes nothing. Of a file without a checksum, only the size counts.</summary>
    public List<DamagedFile> Find(IReadOnlyList<TreeEntry> files, CancellationToken ct)
    {
        string?[] faults = new string?[files.Count];
        ParallelOptions options = new()
        {
            MaxDegreeOfParallelism = PausePerMiB > TimeSpan.Zero ? 1 : Threads,
            CancellationToken = ct,
        };
        Parallel.For(0, files.Count, options, index => faults[index] = FindFault(files[index], ct));

        List<DamagedFile> damaged = [];
        for (int index = 0; index < files.Count; index++)
        {
            if (faults[index] is { } fault)
            {
                damaged.Add(new DamagedFile(files[index], fault));
            }
        }

        return damaged;
    }

    /// <summary>Reads the files at or below a user's path, or all files if that leads through a link.</summary>
    public List<DamagedFile> FindBelow(Manifest manifest, string path, CancellationToken ct)
    {
        string raw = Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(path));
        string top = string.Join('/', raw.Split('/').Where(static name => name is not ("" or ".")).Prepend("."));
        if (!manifest.Entries.Any(entry => entry.Path == top && !entry.IsSymbolicLink))
        {
            top = ".";
        }

        string prefix = top + "/";
        IEnumerable<TreeEntry> files = manifest
            .Entries.Where(entry => entry.Path == top || entry.Path.StartsWith(prefix, StringComparison.Ordinal))
            .Select(entry => entry.LinkTo == 0 ? entry : manifest.Entries[entry.LinkTo])
            .Where(static entry => entry.HasContent);
        return Find([.. files.DistinctBy(static file => file.Content)], ct);
    }

    private string? FindFault(TreeEntry file, CancellationToken ct)
    {
        string? sizeFault = FindSizeFault(shelf, file);
        if (sizeFault is not null || file.Checksum is not { } expected)
        {
            return sizeFault;
        }

        if (_sound.TryGetValue(file.Content, out ulong known) && known == expected)
        {
            return null;
        }

        try
        {
            if (ReadChecksum(file, ct) != expected)
            {
                return DamagedFile.WrongChecksum;
            }
        }
        catch (IOException e)
        {
            return $"cannot be read: {e.Message}";
        }

        _sound[file.Content] = expected;
        return null;
    }

    private ulong ReadChecksum(TreeEntry file, CancellationToken ct)
    {
        using SafeFileHandle content = shelf.Open(file.Content);

        // Cached pages would hide what the disk has, and pages that stay would displace those of the applications.
        Interop.DropCache(content, 0, file.Size);
        ulong sum = 0;
        for (long at = 0; at < file.Size; at += StepBytes)
        {
            long length = Math.Min(StepBytes, file.Size - at);
            ulong part = ContentChecksum.OfRange(content, at, at + length, ct);
            Interop.DropCache(content, at, length);
            sum += part;

            bool wasRead = part != 0;
            if (wasRead && PausePerMiB > TimeSpan.Zero)
            {
                ct.WaitHandle.WaitOne(PausePerMiB * length / FileRanges.ChunkBytes);
            }
        }

        return sum;
    }
}
