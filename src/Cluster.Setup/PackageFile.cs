using System.Security.Cryptography;

namespace Cluster.Setup;

/// <summary>A Debian package on this machine, known by its name <c>cluster_VERSION_ARCHITECTURE.deb</c>.</summary>
internal sealed record PackageFile(string Location, PackageVersion Version, string Architecture)
{
    public const string NameForm = "cluster_VERSION_ARCHITECTURE.deb";

    private const string SumsFile = "SHA256SUMS";

    public string Name => Path.GetFileName(Location);

    /// <summary>Returns null if the file has another kind of name.</summary>
    public static PackageFile? Of(string path)
    {
        bool isPackage = Path.GetExtension(path) == ".deb";
        return
            isPackage
            && Path.GetFileNameWithoutExtension(path).Split('_') is ["cluster", var version, var architecture]
            && PackageVersion.Parse(version) is { } parsed
            ? new PackageFile(path, parsed, architecture)
            : null;
    }

    /// <summary>Returns the file's SHA-256, which must be the one in a SHA256SUMS beside it, if there is such a list.</summary>
    public async Task<string> VerifyAsync(CancellationToken ct)
    {
        await using FileStream file = File.OpenRead(Location);
        string actual = Convert.ToHexStringLower(await SHA256.HashDataAsync(file, ct));
        string list = Path.Combine(Path.GetDirectoryName(Location) ?? "", SumsFile);
        if (!File.Exists(list))
        {
            return actual;
        }

        string? listed = (await File.ReadAllLinesAsync(list, ct))
            .Select(static line => line.Split(' ', 2, StringSplitOptions.TrimEntries))
            .FirstOrDefault(words => words.Length == 2 && Path.GetFileName(words[1].TrimStart('*')) == Name)
            ?[0];
        if (listed is null)
        {
            throw new CliException($"{list} does not list {Name}: use the list that was made with this package");
        }

        return string.Equals(listed, actual, StringComparison.OrdinalIgnoreCase)
            ? actual
            : throw new CliException($"{Location} does not have the checksum in {list}: copy or build it again");
    }
}
