using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Finds the parts of a frozen tree that have not changed since the pass before: one statx call for each entry, on
/// several threads. Notifications would be cheaper, but they miss writes through memory maps and asynchronous I/O.
/// An instance scans one slice of the tree.
/// </summary>
/// <param name="first">The index of the slice's first entry, where a directory counts before its entries.</param>
/// <param name="end">The index after its last entry.</param>
/// <param name="pass">The number that unchanged entries get.</param>
internal sealed class ChangeScan(long first, long end, int pass)
{
    private const int MaxThreads = 8;
    private const int MinEntriesPerThread = 2000;

    /// <summary>Sets <see cref="ScannedEntry.ConfirmedIn"/> of each subtree in which nothing has changed.</summary>
    public static void Confirm(SafeFileHandle root, ScannedEntry tree, int pass, CancellationToken ct)
    {
        int threads = Math.Min(Environment.ProcessorCount, MaxThreads);
        int slices = Math.Clamp(tree.Count / MinEntriesPerThread, 1, threads);
        Parallel.For(0, slices, new ParallelOptions { CancellationToken = ct }, slice =>
        {
            ChangeScan scan = new((long)tree.Count * slice / slices, tree.Count * (slice + 1L) / slices, pass);
            try
            {
                scan.Visit(root, tree, index: 0, ct);
            }
            catch (IOException)
            {
                // The pass reads whatever is not confirmed, and reports the error.
            }
        });
        WithdrawAboveChanges(tree, pass);
    }

    /// <summary>Returns whether the whole subtree is unchanged.</summary>
    private static bool WithdrawAboveChanges(ScannedEntry entry, int pass)
    {
        foreach (ScannedEntry child in entry.Children)
        {
            if (!WithdrawAboveChanges(child, pass))
            {
                entry.ConfirmedIn = 0;
            }
        }

        return entry.ConfirmedIn == pass;
    }

    private void Visit(SafeFileHandle above, ScannedEntry entry, long index, CancellationToken ct)
    {
        ct.ThrowIfCancellationRequested();
        if (Interop.InodeOf(above, entry.Entry.Name) is not { } status)
        {
            return;
        }

        if (entry.Stamp.Matches(status))
        {
            entry.ConfirmedIn = pass;
        }

        if (entry.Children.Length > 0 && entry.Stamp.IsSameInode(status))
        {
            VisitChildren(above, entry, index + 1, ct);
        }
    }

    private void VisitChildren(SafeFileHandle above, ScannedEntry parent, long index, CancellationToken ct)
    {
        using SafeFileHandle? directory = Interop.OpenEntry(
            above,
            parent.Entry.Name,
            Interop.OpenPath | Interop.OpenDirectory
        );
        if (directory is null)
        {
            return;
        }

        foreach (ScannedEntry child in parent.Children)
        {
            if (index >= end)
            {
                return;
            }

            if (index + child.Count > first)
            {
                Visit(directory, child, index, ct);
            }

            index += child.Count;
        }
    }
}
