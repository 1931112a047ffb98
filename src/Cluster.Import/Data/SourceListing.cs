using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Cluster.Api.V1;
using Cluster.Model.Volumes;
using Google.Protobuf;

namespace Cluster.Import.Data;

/// <summary>
/// The entries of the source before a pass. Two listings tell which files cannot have changed between them: no program
/// can write to a file, or put another at its path, and keep both the inode and the change time.
/// </summary>
internal sealed class SourceListing
{
    /// <summary>With coarse timestamps, a file that is younger could change again and keep its change time.</summary>
    private const int SettlingSeconds = 2;

    private const int MaxRecordChars = 64 << 10;

    /// <summary>By relative path, in which each character stands for one byte. The root's path is empty.</summary>
    private readonly Dictionary<string, SourceEntry> _entries = new(StringComparer.Ordinal);

    /// <summary>When the source began to write its dirty pages, in Unix seconds. 0 if change times prove nothing.</summary>
    private long? _flushedAt;

    public int FileCount => Files.Count();

    /// <summary>The disk space of the files, without holes.</summary>
    public long SizeBytes => Files.DistinctBy(static file => file.Inode).Sum(static file => file.UsedBytes);

    public long LargestFileBytes => _entries.Values.Max(static entry => entry.SizeBytes);

    private IEnumerable<SourceEntry> Files => _entries.Values.Where(static entry => !entry.IsDirectory);

    /// <summary>Reads the output of <see cref="SourceScripts.List"/>. Returns null if it has no entries.</summary>
    /// <exception cref="FormatException">The output is invalid or too long.</exception>
    public static async Task<SourceListing?> ReadAsync(Stream output, CancellationToken ct)
    {
        SourceListing listing = new();
        long pathBytes = 0;
        await foreach (string record in ReadRecordsAsync(output, ct))
        {
            if (listing._flushedAt is null)
            {
                listing._flushedAt = long.Parse(record, CultureInfo.InvariantCulture);
                continue;
            }

            SourceEntry entry = SourceEntry.Parse(record);
            listing._entries[entry.Path] = entry;
            pathBytes += entry.Path.Length;
            if (SyncLimits.Check(listing._entries.Count, pathBytes) is { } excess)
            {
                throw new FormatException($"it has {excess}");
            }
        }

        return listing._entries.ContainsKey("") ? listing : null;
    }

    /// <summary>Describes the files for a node whose last pass began with the previous listing.</summary>
    public IEnumerable<SyncFile> PlanAfter(SourceListing? previous)
    {
        Dictionary<SourceInode, string> vanished = (previous?.Files ?? [])
            .Where(file => !_entries.ContainsKey(file.Path))
            .DistinctBy(static file => file.Inode)
            .ToDictionary(static file => file.Inode, static file => file.Path);
        return Plan(file => previous?.Settles(file) == true, vanished);
    }

    /// <summary>Describes the files for a node that has applied <see cref="PlanAfter"/> already.</summary>
    public IEnumerable<SyncFile> PlanAgain() => Plan(static _ => true, []);

    public bool HasSparseChangesAfter(SourceListing? previous) =>
        Files.Any(file => file.IsSparse && previous?.Settles(file) != true);

    /// <summary>Returns a path that was created, changed or removed before the later listing, or null.</summary>
    public string? FindChange(SourceListing later)
    {
        SourceEntry? changed = later._entries.Values.FirstOrDefault(entry => !Has(entry))
            ?? _entries.Values.FirstOrDefault(entry => !later.Has(entry));
        return changed is null ? null : "/" + Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(changed.Path));
    }

    private static async IAsyncEnumerable<string> ReadRecordsAsync(
        Stream output,
        [EnumeratorCancellation] CancellationToken ct
    )
    {
        byte[] buffer = new byte[MaxRecordChars];
        string rest = "";
        while (await output.ReadAsync(buffer, ct) is > 0 and var count)
        {
            string[] records = (rest + Encoding.Latin1.GetString(buffer, 0, count)).Split('\0');
            rest = records[^1].Length <= MaxRecordChars ? records[^1] : throw new FormatException("a path is too long");
            foreach (string record in records[..^1])
            {
                yield return record;
            }
        }
    }

    private IEnumerable<SyncFile> Plan(Func<SourceEntry, bool> isSettled, Dictionary<SourceInode, string> vanished)
    {
        Dictionary<SourceInode, int> groups = [];
        foreach (SourceEntry file in Files)
        {
            groups.TryAdd(file.Inode, groups.Count + 1);
            yield return new SyncFile
            {
                Path = ByteString.CopyFrom(file.Path, Encoding.Latin1),
                IsSettled = isSettled(file),
                LinkGroup = groups[file.Inode],
                FormerPath = ByteString.CopyFrom(vanished.GetValueOrDefault(file.Inode, ""), Encoding.Latin1),
            };
        }
    }

    private bool Has(SourceEntry entry) =>
        _entries.TryGetValue(entry.Path, out SourceEntry? own)
        && own.Inode == entry.Inode
        && own.ChangedAt == entry.ChangedAt;

    /// <summary>Whether a file of a later listing still has the content that it had at this one.</summary>
    private bool Settles(SourceEntry file)
    {
        bool wasFlushed = file.Inode.Device == _entries[""].Inode.Device;
        bool wasOld = file.ChangedAt < _flushedAt - SettlingSeconds;
        return wasFlushed && wasOld && Has(file);
    }
}
