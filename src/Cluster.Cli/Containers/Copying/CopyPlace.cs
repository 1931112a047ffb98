namespace Cluster.Cli.Containers.Copying;

/// <summary>One side of <c>cp</c>: a local path, a path in a container, or the archive itself.</summary>
/// <param name="Container">Empty for this machine.</param>
/// <param name="Path">The path as typed, because its ending matters.</param>
internal readonly record struct CopyPlace(string Container, string Path)
{
    private const string Stream = "-";

    public bool IsLocal => Container.Length == 0;

    /// <summary>Whether this is an archive on standard input or output.</summary>
    public bool IsStream => IsLocal && Path == Stream;

    /// <summary>Whether the path means the directory's contents rather than the directory itself.</summary>
    public bool IsContent => Path is "." || Path.EndsWith("/.", StringComparison.Ordinal) || Path.All(static c => c == '/');

    public string Name => SlashPath.Clean(IsLocal ? SlashPath.FromLocal(Path) : Path).Split('/')[^1];

    /// <summary>
    /// Parses as Docker does: text that begins with a dot, a slash or a drive is a local path, even if it contains a colon.
    /// </summary>
    public static CopyPlace Parse(string text)
    {
        int colon = text.IndexOf(':', StringComparison.Ordinal);
        bool isLocal = colon <= 0 || text[0] is '/' or '.' || System.IO.Path.IsPathFullyQualified(text);
        return isLocal ? new("", SlashPath.FromLocal(text)) : new(text[..colon], text[(colon + 1)..]);
    }

    /// <summary>
    /// Returns the destination directory and name. The name "." means that the source's contents go into the directory.
    /// </summary>
    /// <param name="source">The source of the copy.</param>
    /// <param name="isDirectory">Whether the source is a directory.</param>
    /// <param name="isThere">True if the destination is a directory, false if it is another file, and null if it does
    /// not exist.</param>
    public (string Directory, string Name) Receive(CopyPlace source, bool isDirectory, bool? isThere)
    {
        if (isThere == true) return (Path, source.IsContent ? "." : source.Name);
        if (isThere == false && (isDirectory || Path.EndsWith('/'))) throw new CliException($"{this} is a file: cannot copy a directory to it");
        if (isThere is null && !isDirectory && Path.EndsWith('/')) throw new CliException($"no such directory: {this}");
        string whole = Path.TrimEnd('/');
        int slash = whole.LastIndexOf('/');
        return (slash < 0 ? IsLocal ? "." : "/" : whole[..(slash + 1)], whole[(slash + 1)..]);
    }

    public override string ToString() => IsLocal ? $"'{Path}'" : $"{Container}:{Path}";
}
