namespace Cluster.Model.Parsing;

/// <summary>A registry, or a path in one, as image names begin: <c>registry.example.org/team</c>.</summary>
/// <param name="Registry">The registry's name, as in <see cref="RegistryName"/>.</param>
/// <param name="Path">Whole path components. Empty for the whole registry.</param>
public readonly record struct RepositoryPrefix(string Registry, string Path)
{
    private const string SchemeEnd = "://";

    /// <summary>
    /// Parses what a login applies to. A URL means the whole registry: its path is that of an API, as in
    /// <c>https://index.docker.io/v1/</c>.
    /// </summary>
    public static Result<RepositoryPrefix> Parse(string text)
    {
        bool isUrl = text.Contains(SchemeEnd, StringComparison.Ordinal);
        return Create(text, isUrl ? "" : PathOf(text));
    }

    /// <summary>Parses a mirror. Its path counts in a URL too, without the API's <c>/v2</c>.</summary>
    public static Result<RepositoryPrefix> ParseMirror(string text)
    {
        const string api = "v2/";
        int scheme = text.IndexOf(SchemeEnd, StringComparison.Ordinal);
        if (scheme < 0)
        {
            return Create(text, PathOf(text));
        }

        string path = PathOf(text[(scheme + SchemeEnd.Length)..]);
        return Create(text, path.StartsWith(api, StringComparison.Ordinal) ? path[api.Length..] : path);
    }

    /// <summary>Returns whether a repository is at or below a path. <c>shop</c> does not cover <c>shopping</c>.</summary>
    public static bool Covers(string path, string repository) =>
        path.Length == 0 || repository == path || repository.StartsWith(path + "/", StringComparison.Ordinal);

    /// <summary>Returns whether the text is empty or can begin the path of an image name.</summary>
    public static bool IsPath(string path)
    {
        if (path.Length == 0)
        {
            return true;
        }

        // A tag or digest would be parsed too, and is then missing from the path.
        Result<ImageReference> image = ImageReference.Parse("localhost/" + path);
        return image.IsOk && image.Value.Path == path;
    }

    public override string ToString() => Path.Length == 0 ? Registry : $"{Registry}/{Path}";

    private static string PathOf(string address)
    {
        int slash = address.IndexOf('/', StringComparison.Ordinal);
        string path = slash < 0 ? "" : address[(slash + 1)..].TrimEnd('/');

        // Other tools end a registry's address with the version of its API.
        return path is "v1" or "v2" ? "" : path;
    }

    private static Result<RepositoryPrefix> Create(string text, string path)
    {
        Result<string> registry = RegistryName.Parse(text);
        if (registry.Error is { } error)
        {
            return error;
        }

        if (!IsPath(path))
        {
            return ClusterError.Invalid(
                $"'{text}': '{path}' is not a repository path: write it as in image names, in lower case and "
                    + "without a tag, such as registry.example.org/team"
            );
        }

        return new RepositoryPrefix(registry.Value, path);
    }
}
