namespace Cluster.Containers.Archives;

/// <summary>How much may be written to a disk: some is left to others in any case.</summary>
internal static class DiskRoom
{
    private const int PartForOthers = 50, BufferBytes = 128 << 10;

    /// <param name="directory">On that disk.</param>
    public static long Of(string directory)
    {
        DriveInfo disk = new(directory);
        return Math.Max(0, disk.AvailableFreeSpace - disk.TotalSize / PartForOthers);
    }

    /// <summary>Writes what has no known length, such as what a small archive unpacks to.</summary>
    public static void Fill(Stream file, Stream content, long room)
    {
        byte[] buffer = new byte[BufferBytes];
        for (int count; (count = content.Read(buffer)) > 0; file.Write(buffer, 0, count))
        {
            if ((room -= count) < 0)
                throw new RuntimeException("what the archive unpacks to has no room on the disk of this node", IsTemporary: false);
        }
    }
}
