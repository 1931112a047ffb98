namespace Cluster.Cli.Images;

/// <summary>Formats image ids for lists.</summary>
internal static class ImageId
{
    private const string Prefix = "sha256:";

    public static string Short(string digest) =>
        HumanText.ShortId(digest.StartsWith(Prefix, StringComparison.Ordinal) ? digest[Prefix.Length..] : digest);
}
