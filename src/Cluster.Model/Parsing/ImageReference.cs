namespace Cluster.Model.Parsing;

/// <summary>
/// An image reference, <c>[domain/]path[:tag][@digest]</c>, by the grammar of distribution/reference. Without tag and digest the
/// tag is <c>latest</c>; without a domain it is Docker's, whose official images are below <c>library/</c>.
/// </summary>
public sealed record ImageReference
{
    public const string DefaultTag = "latest";

    private const string OfficialPath = "library/", IdName = "sha256";
    private const int LongestName = 255;
    private const int LongestTag = 128;
    private const int ShortestId = 12;

    private ImageReference(string domain, string path, string? tag, string? digest) => (Domain, Path, Tag, Digest) = (domain, path, tag, digest);

    /// <summary>Such as <c>docker.io</c> or <c>registry.example.org:5000</c>.</summary>
    public string Domain { get; }

    public bool IsDockers => Domain == RegistryName.Default;

    /// <summary>Such as <c>library/nginx</c>.</summary>
    public string Path { get; }

    public string? Tag { get; }

    /// <summary>Such as <c>sha256:</c> and 64 hexadecimal digits.</summary>
    public string? Digest { get; }

    /// <summary>The same image in another registry, given as <c>HOST</c>, or as <c>HOST/PATH</c> if it is below that path there.</summary>
    public ImageReference At(string registry)
    {
        string[] parts = $"{registry}/{Path}".Split('/', 2);
        return new(parts[0], parts[1], Tag, Digest);
    }

    /// <summary>
    /// Whether this is a real image name. An unnamed image is referenced by its id, which takes the place of the tag.
    /// </summary>
    public bool IsName => Tag is not null && FamiliarName != IdName;

    /// <summary>The fully qualified form, which is the same for equal references.</summary>
    public string Canonical => $"{Domain}/{Path}{Suffix}";

    /// <summary>
    /// The digest prefix if the reference is an image id as Docker clients print it. Null if it can only be a name.
    /// </summary>
    public string? Id =>
        FamiliarName == IdName && Tag is { Length: 64 } id && id.All(char.IsAsciiHexDigitLower) ? $"sha256:{id}"
        : Tag == DefaultTag && FamiliarName is { Length: >= ShortestId and <= 64 } begin && begin.All(char.IsAsciiHexDigitLower) ? $"sha256:{begin}"
        : null;

    /// <summary>
    /// The key that identifies the image: the digest if there is one, otherwise the fully qualified name.
    /// </summary>
    public string Key => Digest ?? Canonical;

    /// <summary>
    /// Returns the <see cref="Key"/> of a reference string, or the string itself if it is not a valid reference.
    /// </summary>
    public static string KeyOf(string text) => Parse(text) is { IsOk: true } parsed ? parsed.Value.Key : text;

    /// <summary>
    /// The short form that users write: without Docker's domain and <c>library/</c>, and always with a tag or digest.
    /// </summary>
    public string Familiar => FamiliarName + Suffix;

    /// <summary>The familiar name without tag and digest.</summary>
    public string FamiliarName => !IsDockers ? $"{Domain}/{Path}"
        : Path.StartsWith(OfficialPath, StringComparison.Ordinal) && Path.IndexOf('/', OfficialPath.Length) < 0 ? Path[OfficialPath.Length..] : Path;

    private string Suffix => (Tag is null ? "" : ":" + Tag) + (Digest is null ? "" : "@" + Digest);

    public static Result<ImageReference> Parse(string text)
    {
        string rest = text;
        string? digest = null;
        int at = rest.IndexOf('@', StringComparison.Ordinal);
        if (at >= 0)
        {
            digest = rest[(at + 1)..];
            rest = rest[..at];
            if (!IsDigest(digest))
                return ClusterError.Invalid($"image '{text}': the @ must be followed by a digest, sha256: and 64 hexadecimal digits");
        }

        string? tag = null;
        int colon = rest.LastIndexOf(':');
        if (colon > rest.LastIndexOf('/'))
        {
            tag = rest[(colon + 1)..];
            rest = rest[..colon];
            if (!IsTag(tag))
                return ClusterError.Invalid(
                    $"image '{text}': the tag '{tag}' has characters that are not allowed (allowed: letters, digits, _ . -, at most {LongestTag})");
        }

        (string domain, string path) = SplitDomain(rest);
        if (rest.Length > LongestName || !IsDomain(domain) || !IsPath(path))
            return ClusterError.Invalid(
                $"image '{text}' is not an image reference: write [registry/]name[:tag], the name in lower case, such as lab/web:1");
        return new ImageReference(domain, path, tag is null && digest is null ? DefaultTag : tag, digest);
    }

    public override string ToString() => Familiar;

    private static (string Domain, string Path) SplitDomain(string name)
    {
        int slash = name.IndexOf('/', StringComparison.Ordinal);
        string first = slash < 0 ? "" : name[..slash];
        bool isDomain = first.Contains('.', StringComparison.Ordinal) || first.Contains(':', StringComparison.Ordinal) || first == "localhost";
        (string domain, string path) = isDomain ? (first, name[(slash + 1)..]) : (RegistryName.Default, name);
        if (domain is "index.docker.io" or "registry-1.docker.io") domain = RegistryName.Default;
        return (domain, domain == RegistryName.Default && !path.Contains('/', StringComparison.Ordinal) ? OfficialPath + path : path);
    }

    private static bool IsDomain(string domain) =>
        domain.Length > 0 && domain.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or ':' or '[' or ']');

    private static bool IsPath(string path) => path.Split('/').All(IsComponent);

    /// <summary>Lower-case letters and digits, with separators (one dot, one or two underscores, hyphens) only between them.</summary>
    private static bool IsComponent(string component)
    {
        if (component.Length == 0 || !IsAlphanumeric(component[0]) || !IsAlphanumeric(component[^1])) return false;
        return component.All(c => IsAlphanumeric(c) || c is '.' or '_' or '-')
            && !component.Contains("..", StringComparison.Ordinal)
            && !component.Contains("___", StringComparison.Ordinal);
    }

    private static bool IsAlphanumeric(char c) => c is >= 'a' and <= 'z' or >= '0' and <= '9';

    private static bool IsTag(string tag) =>
        tag.Length is > 0 and <= LongestTag && tag[0] is not ('.' or '-') && tag.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-');

    private static bool IsDigest(string digest) =>
        digest.Length == 71 && digest.StartsWith("sha256:", StringComparison.Ordinal) && digest.Skip(7).All(char.IsAsciiHexDigitLower);
}
