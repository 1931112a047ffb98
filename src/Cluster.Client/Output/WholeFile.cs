namespace Cluster.Client.Output;

/// <summary>
/// Writes a file atomically. It has a temporary name until it is complete, and is deleted on failure.
/// </summary>
internal static class WholeFile
{
    /// <summary>The mode for keys and files that contain them: readable by the owner only.</summary>
    public const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <param name="path">The final path.</param>
    /// <param name="replaces">Whether to replace an existing file.</param>
    /// <param name="mode">The file's mode. Null means the user's default.</param>
    /// <param name="writeAsync">Writes the content.</param>
    public static async Task WriteAsync(string path, bool replaces, UnixFileMode? mode, Func<FileStream, Task> writeAsync)
    {
        string partial = path + ".partial";
        File.Delete(partial);
        try
        {
            // Always create a new file, because an existing one may be readable by other users.
            await using (FileStream file = mode is { } own ? PrivateFiles.Create(partial, own) : new(partial, FileMode.CreateNew, FileAccess.Write))
            {
                await writeAsync(file);
                file.Flush(flushToDisk: true);
            }

            File.Move(partial, path, replaces);

            // The rename is in the same journal transaction as the file's change time, which this flush commits.
            using FileStream renamed = new(path, FileMode.Open, FileAccess.Write);
            renamed.Flush(flushToDisk: true);
        }
        finally
        {
            File.Delete(partial);
        }
    }
}
