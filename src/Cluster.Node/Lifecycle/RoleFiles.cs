using System.Globalization;

namespace Cluster.Node.Lifecycle;

/// <summary>
/// Manages the roles' files on disk. The key store names the valid log; a log of another incarnation, half written or
/// abandoned, is an orphan.
/// </summary>
internal sealed class RoleFiles(NodeOptions options)
{
    public string LogDirectoryOf(ulong incarnation) => Path.Combine(options.LogDirectory, incarnation.ToString(CultureInfo.InvariantCulture));

    public void DeleteOtherLogs(ulong incarnation)
    {
        if (!Directory.Exists(options.LogDirectory)) return;
        foreach (string directory in Directory.EnumerateDirectories(options.LogDirectory))
        {
            if (directory != LogDirectoryOf(incarnation)) Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>
    /// Renames an existing log when the machine becomes a node. Such a log has no keys: it was abandoned, or its keys
    /// are lost. It is kept because they may be found again.
    /// </summary>
    /// <returns>The new path, or null if there was no log.</returns>
    public string? SetLogAside()
    {
        Delete(options.AgentDirectory);
        if (!Directory.Exists(options.LogDirectory)) return null;
        string aside = Enumerable.Range(1, int.MaxValue)
            .Select(i => string.Create(CultureInfo.InvariantCulture, $"{options.LogDirectory}.without-keys-{i}"))
            .First(static path => !Directory.Exists(path));
        Directory.Move(options.LogDirectory, aside);
        return aside;
    }

    public void DeleteLogs() => Delete(options.LogDirectory);

    public void DeleteAll()
    {
        DeleteLogs();
        Delete(options.AgentDirectory);
    }

    private static void Delete(string directory)
    {
        if (Directory.Exists(directory)) Directory.Delete(directory, recursive: true);
    }
}
