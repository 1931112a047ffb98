using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Keeps a file equal to another by reflinks. A reflink takes time for each extent, and the file of a database soon has
/// one for each page. So an update compares the extents, and touches only the ranges that differ.
/// </summary>
internal sealed class SharedFile
{
    /// <summary>
    /// A multiple of every block size. The rest of a file is copied, since it cannot always be shared.
    /// </summary>
    public const int Alignment = 64 << 10;

    /// <summary>Writes to a file wait for a reflink call.</summary>
    private const int ExtentsInACall = 256;

    /// <summary>Where the target's data lie since the last update, or null if the file system has to say it.</summary>
    private List<Extent>? _present;

    /// <param name="source">May change meanwhile, unless this is the last update.</param>
    /// <param name="wanted">The extents of the source.</param>
    /// <param name="target">The same file in each update, with any content before the first.</param>
    /// <param name="size">The size that the target gets.</param>
    /// <param name="isLast">Saves the work for a next update.</param>
    /// <param name="ct">Cancels the operation.</param>
    public void Update(
        SafeFileHandle source, List<Extent> wanted, SafeFileHandle target, long size, bool isLast, CancellationToken ct)
    {
        if (RandomAccess.GetLength(target) != size) RandomAccess.SetLength(target, size);
        long aligned = size - (size % Alignment);
        List<Extent> present = _present ?? Interop.ExtentsOf(target)!;
        _present = null;
        List<FileRange> ranges = FileRanges.Join(FileRanges.Unshared(wanted, present, aligned), ExtentsInACall);
        foreach (FileRange range in ranges)
        {
            ct.ThrowIfCancellationRequested();
            if (range.IsHole) FileRanges.Clear(target, range.Offset, range.Length);
            else if (!Interop.TryClone(source, target, range.Offset, range.Length))
                FileRanges.Copy(source, target, range, ct);
        }

        FileRange rest = new(aligned, size - aligned, IsHole: false);
        FileRanges.Copy(source, target, rest, ct);
        if (!isLast) _present = [.. After(present, ranges, target, aligned), new(aligned, rest.Length, Extent.Unknown)];
    }

    /// <summary>
    /// The source may have moved on between its map and the reflinks, so only the target knows what these ranges got.
    /// </summary>
    private static List<Extent> After(List<Extent> before, List<FileRange> ranges, SafeFileHandle target, long size)
    {
        List<Extent> after = new(before.Count + ranges.Count);
        (long at, int next) = (0, 0);
        foreach (FileRange range in ranges)
        {
            Keep(range.Offset);
            after.AddRange(Interop.ExtentsOf(target, range.Offset, range.End)!);
            at = range.End;
        }

        Keep(size);
        return after;

        void Keep(long end)
        {
            while (next < before.Count && before[next].End <= at) next++;
            for (int i = next; at < end && i < before.Count && before[i].Offset < end; i++)
                after.Add(before[i].Within(at, end));
        }
    }
}
