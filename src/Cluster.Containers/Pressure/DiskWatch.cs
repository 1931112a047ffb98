using Cluster.Containers.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Pressure;

/// <summary>Measures writable layers, for their own limits and for the node's reserve. One thread owns it.</summary>
internal sealed class DiskWatch(Runtime.Cgroups cgroups, TimeProvider time)
{
    private const long MiB = 1 << 20;

    /// <summary>Measuring the layers with a limit takes at most this part of the time.</summary>
    private const int RestFactor = 20;

    /// <summary>The page cache takes writes this fast, and their space is gone at once.</summary>
    private const double FastestBytesPerSecond = 2048.0 * MiB;

    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly Dictionary<TaskId, TreeUsage> _measured = [];
    private DiskLedger? _bytes;
    private DiskLedger? _inodes;
    private string? _directory;
    private long _limitsCheckedAt;
    private TimeSpan _limitsRest;

    /// <summary>The time until the next check, in which no writer gets far into the reserve.</summary>
    public TimeSpan Pause =>
        TimeSpan.FromSeconds(
            Math.Clamp(
                (_bytes?.Headroom ?? long.MaxValue) / FastestBytesPerSecond,
                ShortestPause.TotalSeconds,
                LongestPause.TotalSeconds
            )
        );

    /// <summary>
    /// Frees the space of a layer that is about to be deleted, because containerd needs space to delete it. The container
    /// must have no process left, which could replace a file by a link.
    /// </summary>
    public static void Empty(Workload workload)
    {
        EnumerationOptions options = new()
        {
            RecurseSubdirectories = true,
            AttributesToSkip = FileAttributes.ReparsePoint,
        };
        try
        {
            // Devices and pipes have no length.
            IEnumerable<FileInfo> files = new DirectoryInfo(workload.LayerPath).EnumerateFiles("*", options);
            foreach (FileInfo file in files.Where(static file => file.Length > 0))
            {
                file.Open(FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // containerd is already deleting it.
        }
    }

    public Eviction? FindEviction(IReadOnlyList<Workload> running)
    {
        _measured.Clear();
        return FindOverLimit(running) ?? FindFiller(running);
    }

    /// <summary>Returns the directory of all snapshots for a path such as <c>snapshots/12/fs</c>.</summary>
    private static string? SnapshotsOf(string layer) => Path.GetDirectoryName(Path.GetDirectoryName(layer));

    private Eviction? FindOverLimit(IReadOnlyList<Workload> running)
    {
        if (_limitsCheckedAt != 0 && time.GetElapsedTime(_limitsCheckedAt) < _limitsRest + (LongestPause / 2))
        {
            return null;
        }

        _limitsCheckedAt = time.GetTimestamp();
        Workload? over = running.FirstOrDefault(one =>
            one.LayerLimitBytes > 0 && Measure(one).SizeBytes > one.LayerLimitBytes
        );
        _limitsRest = RestFactor * time.GetElapsedTime(_limitsCheckedAt);
        return over is null
            ? null
            : new(over, $"it wrote more than its limit of {ByteSize.Format(over.LayerLimitBytes)} outside its mounts");
    }

    private Eviction? FindFiller(IReadOnlyList<Workload> running)
    {
        // An external containerd keeps its layers wherever it likes.
        _directory ??= running.Select(static one => one.LayerPath).Select(SnapshotsOf).FirstOrDefault(Directory.Exists);
        if (_directory is null)
        {
            return null;
        }

        FileSystemStatus status = Interop.StatusOfFileSystem(_directory);
        long size = status.Blocks * status.BlockBytes;
        _bytes ??= new(Math.Min(Math.Clamp(size / 20, 256 * MiB, 2048 * MiB), size / 5));
        _inodes ??= new(Math.Min(status.Inodes / 20, 100_000));
        TaskId? filler = _bytes.Check(status.AvailableBlocks * status.BlockBytes, () => MeasureAll(SizeOf));
        if (filler is null && status.Inodes > 0)
        {
            filler = _inodes.Check(status.FreeInodes, () => MeasureAll(static usage => usage.Entries));
        }

        if (running.FirstOrDefault(one => one.Id == filler) is not { } victim)
        {
            return null;
        }

        TreeUsage written = Measure(victim);
        return new(
            victim,
            $"its node's disk was almost full, and it had written {written.SizeBytes / MiB} MiB "
                + $"in {written.Entries} files outside its mounts"
        )
        {
            Pressure = new(PressureKind.Disk, $"{victim.Title} was evicted for filling the disk"),
        };

        static long SizeOf(TreeUsage usage) => usage.SizeBytes;

        Dictionary<TaskId, long> MeasureAll(Func<TreeUsage, long> amountOf) =>
            running.ToDictionary(static one => one.Id, one => amountOf(Measure(one)));
    }

    private TreeUsage Measure(Workload workload)
    {
        if (!_measured.TryGetValue(workload.Id, out TreeUsage usage))
        {
            try
            {
                usage = TreeUsage.Of(workload.LayerPath);
                usage = usage with
                {
                    SizeBytes = usage.SizeBytes + HiddenWrites.BytesOf(cgroups.Processes(workload.Id)),
                };
            }
            catch (Exception e) when (e is IOException or ArgumentException)
            {
                // The container has just been removed.
            }

            _measured[workload.Id] = usage;
        }

        return usage;
    }
}
