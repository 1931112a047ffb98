using System.Security.Cryptography;

namespace Cluster.Node.Keys;

/// <summary>
/// Writes and erases files that only root can read. Every step that changes the disk is a separate method, so that a
/// test can simulate a crash after any of them.
/// </summary>
internal class KeyFiles
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const string Unfinished = ".new";

    /// <summary>Replaces the file atomically: a crash leaves the old or the new content.</summary>
    public void Replace(string path, ReadOnlySpan<byte> content)
    {
        string beside = path + Unfinished;
        WriteBeside(beside, content);
        Rename(beside, path);
        Sync(path);
    }

    /// <summary>
    /// Overwrites and then removes a file whose content must not be recoverable. That is the best possible on a disk
    /// that writes in place, and is less effective on one that does not.
    /// </summary>
    public void Erase(string path)
    {
        if (!File.Exists(path)) return;
        Overwrite(path);
        Delete(path);
    }

    public virtual void WriteBeside(string path, ReadOnlySpan<byte> content)
    {
        File.Delete(path);
        using FileStream stream = new(
            path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly });
        stream.Write(content);
        stream.Flush(flushToDisk: true);
    }

    public virtual void Rename(string from, string to) => File.Move(from, to, overwrite: true);

    /// <summary>
    /// The rename is in the same journal transaction as the inode's change time, which this sync forces to disk.
    /// </summary>
    public virtual void Sync(string path)
    {
        using FileStream renamed = new(path, FileMode.Open, FileAccess.Write);
        renamed.Flush(flushToDisk: true);
    }

    public virtual void Overwrite(string path)
    {
        using FileStream stream = new(path, FileMode.Open, FileAccess.Write);
        stream.Write(RandomNumberGenerator.GetBytes((int)stream.Length));
        stream.Flush(flushToDisk: true);
    }

    public virtual void Delete(string path) => File.Delete(path);

    public static void CreateDirectory(string path) => Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
}
