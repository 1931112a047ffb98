using Cluster.Build.Dockerfiles;
using Cluster.Build.Files;
using Cluster.Model;
using Cluster.Model.Parsing;

namespace Cluster.Build;

/// <summary>
/// The client's files for one build. A context that comes as an archive is received whole. From a client that serves
/// directories, each step gets only the paths that it names.
/// </summary>
/// <param name="directory">Holds the received archives until the build ends.</param>
internal sealed class BuildContexts(BuildRequest request, IBuildClient client, string directory) : IDisposable
{
    /// <summary>The name of the build context among the client's directories.</summary>
    public const string Main = "";

    private const int MostTextBytes = 1 << 20;

    private readonly Dictionary<(string Directory, string Paths), ArchiveTree> _received = [];
    private readonly Dictionary<string, IgnoreRules?> _rules = new(StringComparer.Ordinal);

    public async Task<Dockerfile> ReadDockerfileAsync(CancellationToken ct)
    {
        string name = request.Dockerfile;
        string[] ruleFiles = IgnoreRules.FilesFor(name);
        bool isArchive = request.DockerfileDirectory.Length == 0;
        ArchiveTree files =
            await ReceiveAsync(request.DockerfileDirectory, isArchive ? [] : [name, ruleFiles[0]], null, ct);
        if (isArchive) _received[(Main, "")] = files;
        using ArchiveTree? apart = isArchive ? null : files;
        string text = ReadText(files, name)
            ?? throw new RuntimeException($"Cannot locate specified Dockerfile: {name}", IsTemporary: false);
        if (request.IsInteractive) Dockerfile.CheckSyntax(text);
        Dockerfile dockerfile = Dockerfile.Parse(text);
        IgnoreRules? rules = RulesIn(files, ruleFiles[0]) ?? (isArchive ? RulesIn(files, ruleFiles[1]) : null);
        if (rules is null) return dockerfile;
        if (isArchive) files.Remove(rules.Ignores);
        _rules[Main] = rules;
        return dockerfile;
    }

    /// <summary>Returns a tree that has at least what the paths or patterns match, without ignored files.</summary>
    public async Task<ArchiveTree> ReadAsync(string name, IReadOnlyList<string> paths, CancellationToken ct)
    {
        // Clients follow the links of plain patterns only, so "**" asks for the whole directory before it.
        string[] wanted = [.. paths.Select(static path => string.Join(
            '/', path.Split('/').TakeWhile(static part => !part.Contains("**", StringComparison.Ordinal))))];
        if (wanted.Contains("")) wanted = [];
        (string, string) key = (name, string.Join('\0', wanted));
        if ((_received.GetValueOrDefault((name, "")) ?? _received.GetValueOrDefault(key)) is { } known) return known;
        if (!_rules.TryGetValue(name, out IgnoreRules? rules))
        {
            using ArchiveTree own = await ReceiveAsync(name, [IgnoreRules.FileName], null, ct);
            _rules[name] = rules = RulesIn(own, IgnoreRules.FileName);
        }

        ArchiveTree files = _received[key] = await ReceiveAsync(name, wanted, rules, ct);
        if (rules is not null) files.Remove(rules.Ignores);
        return files;
    }

    public void Dispose()
    {
        foreach (ArchiveTree files in _received.Values) files.Dispose();
    }

    private async Task<ArchiveTree> ReceiveAsync(string name, string[] paths, IgnoreRules? rules, CancellationToken ct)
    {
        FileStream archive = TemporaryFile.Open(directory);
        try
        {
            await client.ReadFilesAsync(name, paths, rules?.Patterns ?? [], archive, ct);
            return await Task.Run(() => ArchiveTree.TryRead(archive, directory, isOwned: true), ct)
                ?? throw new RuntimeException(
                    "the build context is not a tar archive, or has no files", IsTemporary: false);
        }
        catch
        {
            await archive.DisposeAsync();
            throw;
        }
    }

    private static IgnoreRules? RulesIn(ArchiveTree files, string path) =>
        ReadText(files, path) is { } text ? IgnoreRules.Parse(text).OrReject() : null;

    private static string? ReadText(ArchiveTree files, string path)
    {
        if (files.Find(path) is not { } file || files.IsDirectory(path)) return null;
        if (file.Length > MostTextBytes)
            throw new RuntimeException($"{path} has more than {MostTextBytes} bytes", IsTemporary: false);
        byte[] bytes = new byte[file.Length];
        ArchiveTree.Open(file)?.ReadExactly(bytes);
        return TextFileDecoder.Decode(bytes, path).OrReject();
    }
}
