using Cluster.Api.V1;

namespace Cluster.Client.Images;

/// <summary>
/// Merges the records that several managers have of one image. A manager that has copied or pulled an image for a task
/// knows it as <c>NAME:TAG@DIGEST</c>, which a list shows exactly like the tag on another manager. Pure.
/// </summary>
internal static class DistinctImages
{
    /// <summary>Keeps every tag. An image without a tag in a repository keeps one record there.</summary>
    public static IEnumerable<Image> Of(IEnumerable<Image> images) =>
        images.GroupBy(static image => image.Digest).SelectMany(static records => OfOneImage([.. records]));

    private static IEnumerable<Image> OfOneImage(Image[] records)
    {
        Image[] named = Array.FindAll(records, static image => !ImageText.IsId(image.Reference));
        if (named.Length == 0)
        {
            return records.Take(1);
        }

        return named
            .GroupBy(static image => NameOf(image)?.FamiliarName ?? image.Reference)
            .SelectMany(static repository => OfOneRepository([.. repository]));
    }

    private static Image[] OfOneRepository(Image[] records)
    {
        Image[] tags = Array.FindAll(records, static image => NameOf(image)?.Digest is null);
        if (tags.Length > 0)
        {
            return tags;
        }

        // A record without a tag is the better one, because the tag may belong to a newer image by now.
        return [Array.Find(records, static image => NameOf(image)?.Tag is null) ?? records[0]];
    }

    private static ImageReference? NameOf(Image image) =>
        ImageReference.Parse(image.Reference) is { IsOk: true } parsed ? parsed.Value : null;
}
