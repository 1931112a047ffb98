using System.Diagnostics;

namespace Cluster.Containers.Mounts;

/// <summary>
/// Copies, moves and deletes directory trees with the system's own programs. They preserve owners, modes, links and
/// attributes, and handle non-UTF-8 names, which .NET cannot reopen.
/// </summary>
internal static class FileTrees
{
    /// <summary>
    /// Copies a directory recursively, including its owner and mode. <paramref name="destination"/> may already exist.
    /// </summary>
    public static void Copy(string source, string destination) => Run("cp", "-a", "--", source + "/.", destination + "/");

    /// <summary>
    /// Moves a directory's contents into another directory on the same file system, which may be in use; each entry
    /// moves atomically. If a name exists in both, both entries stay where they are.
    /// </summary>
    public static void MoveContent(string source, string destination) =>
        Run("find", source, "-mindepth", "1", "-maxdepth", "1", "-exec", "mv", "--no-clobber", "-t", destination, "--", "{}", ";");

    /// <summary>
    /// Deletes a directory recursively, except anything mounted in it. Succeeds if it does not exist.
    /// </summary>
    public static void Delete(string directory)
    {
        if (Directory.Exists(directory)) Run("rm", "-rf", "--one-file-system", "--", directory);
    }

    private static void Run(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments) { RedirectStandardError = true, WorkingDirectory = "/" };
        using Process process = Process.Start(start) ?? throw new IOException($"no process for {program}");
        string errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        if (process.ExitCode != 0) throw new IOException(errors.Trim());
    }
}
