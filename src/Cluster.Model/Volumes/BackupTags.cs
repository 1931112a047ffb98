using System.Globalization;

namespace Cluster.Model.Volumes;

/// <summary>
/// What a backup says about its volume, as tags of restic. The node writes them beside the snapshot that a job mounts,
/// so they describe exactly the files that are saved. Backups of the previous version have none.
/// </summary>
/// <param name="Identity">None if it is not known.</param>
/// <param name="SizeBytes">The size of the files, or null if it is not known.</param>
/// <param name="Labels">The labels of the volume.</param>
public sealed record BackupTags(VolumeIdentity Identity, long? SizeBytes, Labels Labels)
{
    /// <summary>In a container, this has a file of tags for each mounted snapshot, named after the volume.</summary>
    public const string Directory = "/run/cluster-snapshot";

    public const string VolumeId = "volume-id=";

    /// <summary>Retention applies within one series of one volume id.</summary>
    public const string Series = "series=";

    private const string Generation = "generation=";
    private const string Size = "size=";
    private const string Used = "used=";
    private const string Label = "label=";

    /// <summary>The size of the files without their holes, or null if it is not known.</summary>
    public long? UsedBytes { get; init; }

    /// <summary>Ignores the tags that it does not know or cannot parse.</summary>
    public static BackupTags Parse(IReadOnlyList<string> tags)
    {
        string identityText = $"{ValueOf(tags, VolumeId)}/{ValueOf(tags, Generation)}";
        VolumeIdentity identity = VolumeIdentity.TryParse(identityText, out VolumeIdentity parsed) ? parsed : default;

        Labels labels = Labels.Empty;
        foreach (string tag in tags.Where(static tag => tag.StartsWith(Label, StringComparison.Ordinal)))
        {
            if (tag[Label.Length..].Split('=') is [var key, var value])
            {
                labels = labels.With(Uri.UnescapeDataString(key), Uri.UnescapeDataString(value));
            }
        }

        return new BackupTags(identity, NumberOf(tags, Size), labels) { UsedBytes = NumberOf(tags, Used) };
    }

    /// <summary>Returns what follows the prefix in the first tag that has it, or null.</summary>
    public static string? ValueOf(IEnumerable<string> tags, string prefix) =>
        tags.FirstOrDefault(tag => tag.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

    /// <summary>No tag has a comma, white space or a wildcard of the shell.</summary>
    public IEnumerable<string> Format()
    {
        if (!Identity.IsNone)
        {
            yield return VolumeId + Identity.IdText;
            yield return Generation + Identity.Generation.ToString(CultureInfo.InvariantCulture);
        }

        if (SizeBytes is { } size)
        {
            yield return Size + size.ToString(CultureInfo.InvariantCulture);
        }

        if (UsedBytes is { } used)
        {
            yield return Used + used.ToString(CultureInfo.InvariantCulture);
        }

        foreach ((string key, string value) in Labels.Items)
        {
            yield return $"{Label}{Uri.EscapeDataString(key)}={Uri.EscapeDataString(value)}";
        }
    }

    private static long? NumberOf(IEnumerable<string> tags, string prefix) =>
        long.TryParse(ValueOf(tags, prefix), NumberStyles.None, CultureInfo.InvariantCulture, out long number)
            ? number
            : null;
}
