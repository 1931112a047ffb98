using System.Globalization;

namespace Cluster.DockerApi.Http;

/// <summary>A client's Docker API version, which prefixes the path, as in <c>/v1.41/services</c>.</summary>
internal readonly record struct ApiVersion(int Minor)
{
    /// <summary>The version of Docker that introduced <see cref="Newest"/>.</summary>
    public const string NewestEngine = "29.3.0";

    public static readonly ApiVersion Oldest = new(24);
    public static readonly ApiVersion Newest = new(54);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"1.{Minor}");

    /// <summary>
    /// Splits a path into the version and the rest. No version means the newest. Unsupported versions are rejected with
    /// Docker's wording, which clients recognize.
    /// </summary>
    public static (ApiVersion Version, string Path) Split(string path)
    {
        int end = path.IndexOf('/', Math.Min(1, path.Length));
        string first = end < 0 ? path : path[..end];
        if (!first.StartsWith("/v", StringComparison.Ordinal) || first.Length == 2 || !char.IsAsciiDigit(first[2])) return (Newest, path);
        string[] numbers = first[2..].Split('.');
        if (numbers.Length != 2 || !int.TryParse(numbers[0], NumberStyles.None, CultureInfo.InvariantCulture, out int major)
            || !int.TryParse(numbers[1], NumberStyles.None, CultureInfo.InvariantCulture, out int minor))
            throw ApiException.Invalid($"'{first[1..]}' is not a version of the API, such as v{Newest}");
        if (major < 1 || (major == 1 && minor < Oldest.Minor))
        {
            throw ApiException.Invalid(
                $"client version {first[2..]} is too old. Minimum supported API version is {Oldest}, please upgrade your client to a newer version");
        }

        if (major > 1 || minor > Newest.Minor)
            throw ApiException.Invalid($"client version {first[2..]} is too new. Maximum supported API version is {Newest}");
        return (new ApiVersion(minor), end < 0 ? "/" : path[end..]);
    }
}
