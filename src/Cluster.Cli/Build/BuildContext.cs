using System.Formats.Tar;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Cli.Build;

/// <summary>
/// The build context: a directory's files, including hidden ones, with links kept as links, and without those that its
/// <c>.dockerignore</c> excludes.
/// </summary>
/// <param name="directory">The directory's full path.</param>
/// <param name="dockerfile">The Dockerfile's path in the directory. The daemon needs it even if it is ignored.
/// Empty for a named context.</param>
internal sealed class BuildContext(string directory, string dockerfile)
{
    private readonly string[] _ruleFiles = IgnoreRules.FilesFor(dockerfile);

    /// <summary>Files that the directory does not have, such as a Dockerfile from elsewhere.</summary>
    public IReadOnlyList<(string Name, string Text)> Added { get; init; } = [];

    /// <summary>Only <c>.dockerignore</c> is sent.</summary>
    public bool HasOnlyRules { get; init; }

    public string Root => directory;

    /// <summary>Lists the entries sorted by name, each directory before its content, so that the same files give the same archive.</summary>
    public IEnumerable<ContextEntry> List()
    {
        string? rules = _ruleFiles.Select(file => Path.Combine(directory, file)).FirstOrDefault(File.Exists);
        IgnoreRules? ignored = rules is null ? null : IgnoreRules.Parse(InputFile.ReadText(rules)).OrFail();
        IEnumerable<ContextEntry> entries = List(new DirectoryInfo(directory), "", ignored);

        // An archive without entries would be none.
        return dockerfile.Length == 0 ? entries.Prepend(new ContextEntry("./", Path.Join(directory, "."), IsDirectory: true)) : entries;
    }

    public async Task WriteAsync(Stream archive, CancellationToken ct)
    {
        await using TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true);
        foreach (ContextEntry entry in List()) await AddFileAsync(tar, entry.FullPath, entry.Name, ct);
        foreach ((string name, string text) in Added)
        {
            using MemoryStream content = new(System.Text.Encoding.UTF8.GetBytes(text));
            await tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content }, ct);
        }
    }

    private IEnumerable<ContextEntry> List(DirectoryInfo folder, string prefix, IgnoreRules? ignored)
    {
        foreach (FileSystemInfo entry in folder.EnumerateFileSystemInfos().OrderBy(static entry => entry.Name, StringComparer.Ordinal))
        {
            string name = prefix + entry.Name;
            if (HasOnlyRules && name != IgnoreRules.FileName) continue;
            bool isIgnored = ignored?.Ignores(name) == true;
            if (entry is DirectoryInfo { LinkTarget: null } inner)
            {
                if (isIgnored && !MayHoldWantedFiles(name + "/", ignored!)) continue;
                yield return EntryOf(name, entry, isDirectory: true);
                foreach (ContextEntry below in List(inner, name + "/", ignored)) yield return below;
            }
            else if (!isIgnored || name == dockerfile || _ruleFiles.Contains(name))
            {
                yield return EntryOf(name, entry, isDirectory: false);
            }
        }
    }

    /// <summary>The daemon's tar reader cannot parse a line break in a name, and would not say which file has one.</summary>
    private static ContextEntry EntryOf(string name, FileSystemInfo entry, bool isDirectory) => name.Contains('\n')
        ? throw new CliException($"the name of {entry.FullName} contains a line break: rename it, or list it in .dockerignore")
        : new ContextEntry(name, entry.FullName, isDirectory);

    /// <summary>Whether an ignored directory must be entered all the same: for the Dockerfile, or for an exception of the rules.</summary>
    private bool MayHoldWantedFiles(string prefix, IgnoreRules ignored)
    {
        if (dockerfile.StartsWith(prefix, StringComparison.Ordinal)) return true;
        foreach (string exception in ignored.Patterns.Where(static pattern => pattern.StartsWith('!')))
        {
            string literal = exception[1..].Split('*', '?', '[', '\\')[0];
            if (literal.StartsWith(prefix, StringComparison.Ordinal) || prefix.StartsWith(literal, StringComparison.Ordinal)) return true;
        }

        return false;
    }

    private static async Task AddFileAsync(TarWriter tar, string path, string name, CancellationToken ct)
    {
        try
        {
            await tar.WriteEntryAsync(path, name, ct);
        }
        catch (IOException) when (IsSocket(path))
        {
            // An archive cannot hold sockets, and nothing would listen on one in an image.
        }
    }

    /// <summary>Whether a file that could not be archived is a socket. Only a socket cannot be opened either.</summary>
    private static bool IsSocket(string path)
    {
        try
        {
            using SafeFileHandle handle = File.OpenHandle(path);
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is IOException;
        }
    }
}
