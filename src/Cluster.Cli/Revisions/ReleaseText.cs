using Cluster.Model.Git;
using Cluster.Model.Objects;

namespace Cluster.Cli.Revisions;

/// <summary>Describes the releases of a stack.</summary>
internal static class ReleaseText
{
    private const int ShownDigestLength = 8;
    private const int ShownImages = 2;
    private const string DigestPrefix = "@sha256:";

    /// <summary>Returns one word, or nothing for a revision whose outcome was not recorded.</summary>
    public static string Outcome(StackRelease? release) => release?.State.ToString().ToLowerInvariant() ?? "";

    /// <summary>Returns the images that the revision brought.</summary>
    /// <param name="before">The previous revision, if it is still stored.</param>
    public static IReadOnlyList<string> Images(Revision? before, Revision revision)
    {
        if (revision.Release is { } release)
        {
            return release.Images;
        }

        return
        [
            .. revision
                .Services.Where(service => before?.Services.Contains(service) != true)
                .Select(static service => service.Container.Image)
                .Distinct(StringComparer.Ordinal),
        ];
    }

    /// <summary>Keeps the start of each digest, which tells two builds of one tag apart.</summary>
    public static string Abbreviate(IReadOnlyList<string> images)
    {
        string shown = string.Join(", ", images.Take(ShownImages).Select(ShortImage));
        return images.Count > ShownImages ? $"{shown}, …" : shown;
    }

    /// <summary>Describes the latest release in a sentence, such as "revision 3 failed: …".</summary>
    public static string Describe(StackRecord stack)
    {
        if (stack.Release is not { } release)
        {
            return $"revision {stack.Revision.Number}";
        }

        string commit = release.Commit.Length > 0 ? $" (commit {GitSync.Abbreviate(release.Commit)})" : "";
        string state = release.State == ReleaseState.Deploying ? "is being deployed" : Outcome(release);
        string reason = release.Reason.Length > 0 ? $": {release.Reason.ReplaceLineEndings(" ")}" : "";
        return $"revision {stack.Revision.Number}{commit} {state}{reason}";
    }

    private static string ShortImage(string image)
    {
        int at = image.IndexOf(DigestPrefix, StringComparison.Ordinal);
        if (at < 0)
        {
            return image;
        }

        string digest = image[(at + DigestPrefix.Length)..];
        return $"{image[..at]}@{digest[..Math.Min(digest.Length, ShownDigestLength)]}";
    }
}
