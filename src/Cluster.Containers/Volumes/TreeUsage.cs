using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Volumes;

/// <summary>The space that a directory tree takes, and when any of its entries last changed.</summary>
internal readonly record struct TreeUsage(long SizeBytes, DateTimeOffset ChangedAt)
{
    private const int BlockBytes = 512;
    private const int TypeMask = 0xF000;
    private const int DirectoryType = 0x4000;
    private const int NanosecondsPerTick = 100;

    /// <summary>A container can nest directories without limit. What is deeper counts as changed now.</summary>
    private const int MaxDepth = 256;

    /// <summary>The number of files and directories.</summary>
    public long Entries { get; init; }

    /// <summary>Visits every entry, and follows no link. The root itself does not count: a mount may change it.</summary>
    public static TreeUsage Of(string path)
    {
        using SafeFileHandle root = Interop.OpenDirectoryPath(path);
        return Of(root, ".", new byte[32 << 10], linked: [], depth: 0);
    }

    /// <param name="linked">The inodes with several names that have been counted.</param>
    private static TreeUsage Of(SafeFileHandle parent, string name, byte[] buffer, HashSet<ulong> linked, int depth)
    {
        if (depth > MaxDepth)
        {
            return new TreeUsage(0, DateTimeOffset.MaxValue);
        }

        using SafeFileHandle? directory = Interop.OpenEntry(parent, name, Interop.OpenReadOnly | Interop.OpenDirectory);
        TreeUsage sum = default;
        foreach (string entry in directory is null ? [] : Interop.ListNames(directory, buffer))
        {
            if (Interop.InodeOf(directory!, entry) is not { } status)
            {
                continue;
            }

            bool isDirectory = (status.Mode & TypeMask) == DirectoryType;
            bool isCounted = !isDirectory && status.Links > 1 && !linked.Add(status.Number);
            sum = sum.Add(
                new TreeUsage(isCounted ? 0 : status.Blocks * BlockBytes, TimeOf(status.Changed)) { Entries = 1 }
            );
            if (isDirectory)
            {
                sum = sum.Add(Of(directory!, entry, buffer, linked, depth + 1));
            }
        }

        return sum;
    }

    private static DateTimeOffset TimeOf(FileTime time) =>
        DateTimeOffset.FromUnixTimeSeconds(time.Seconds).AddTicks(time.Nanoseconds / NanosecondsPerTick);

    private TreeUsage Add(TreeUsage other) =>
        new(SizeBytes + other.SizeBytes, ChangedAt > other.ChangedAt ? ChangedAt : other.ChangedAt)
        {
            Entries = Entries + other.Entries,
        };
}
