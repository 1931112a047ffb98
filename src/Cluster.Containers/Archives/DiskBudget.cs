namespace Cluster.Containers.Archives;

/// <summary>Calculates how much may be written to a disk, always leaving a reserve for other users.</summary>
internal static class DiskBudget
{
    private const int PartForOthers = 50, BufferBytes = 128 << 10;

    /// <param name="directory">Any directory on that disk.</param>
    public static long Of(string directory)
    {
        DriveInfo disk = new(directory);
        return Math.Max(0, disk.AvailableFreeSpace - disk.TotalSize / PartForOthers);
    }

    /// <summary>
    /// Copies content of unknown length, such as a decompressed archive, and fails if it exceeds the room.
    /// </summary>
    public static void Fill(Stream file, Stream content, long room)
    {
        byte[] buffer = new byte[BufferBytes];
        for (int count; (count = content.Read(buffer)) > 0; file.Write(buffer, 0, count))
        {
            if ((room -= count) < 0)
                throw new RuntimeException("the unpacked archive does not fit on this node's disk", IsTemporary: false);
        }
    }
}
