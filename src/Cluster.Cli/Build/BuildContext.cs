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

    public async Task WriteAsync(Stream archive, CancellationToken ct)
    {
        string? rules = _ruleFiles.Select(file => Path.Combine(directory, file)).FirstOrDefault(File.Exists);
        IgnoreRules? ignored = rules is null ? null : IgnoreRules.Parse(InputFile.ReadText(rules)).OrFail();
        await using TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true);
        if (dockerfile.Length == 0) // an archive without entries would be none
            await tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.Directory, "./"), ct);
        await AddAsync(tar, new DirectoryInfo(directory), "", ignored, ct);
        foreach ((string name, string text) in Added)
        {
            using MemoryStream content = new(System.Text.Encoding.UTF8.GetBytes(text));
            await tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content }, ct);
        }
    }

    /// <summary>Adds files sorted by name, so that the same files give the same archive.</summary>
    private async Task AddAsync(TarWriter tar, DirectoryInfo folder, string prefix, IgnoreRules? ignored, CancellationToken ct)
    {
        foreach (FileSystemInfo entry in folder.EnumerateFileSystemInfos().OrderBy(static entry => entry.Name, StringComparer.Ordinal))
        {
            string name = prefix + entry.Name;
            if (HasOnlyRules && name != IgnoreRules.FileName) continue;
            if (entry is DirectoryInfo { LinkTarget: null } inner)
            {
                await tar.WriteEntryAsync(entry.FullName, name, ct); // also an ignored one: something in it may be wanted all the same
                await AddAsync(tar, inner, name + "/", ignored, ct);
            }
            else if (ignored?.Ignores(name) != true || name == dockerfile || _ruleFiles.Contains(name))
            {
                await AddFileAsync(tar, entry.FullName, name, ct);
            }
        }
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
