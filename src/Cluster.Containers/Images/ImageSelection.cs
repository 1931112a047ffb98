using System.Text.RegularExpressions;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>Finds the images that match a filter. Pure, except for its callbacks.</summary>
internal static class ImageSelection
{
    /// <param name="filter">The filter.</param>
    /// <param name="images">All images, one entry per name.</param>
    /// <param name="digestOfAsync">Returns the digest of an image that the filter names.</param>
    /// <param name="labelsAsync">Returns the labels of the image with that digest.</param>
    public static async Task<IReadOnlyList<ImageInfo>> FindAsync(
        ImageFilter filter, IReadOnlyList<ImageInfo> images, Func<string, Task<string>> digestOfAsync, Func<string, Task<Labels>> labelsAsync)
    {
        Regex[] patterns = [.. filter.References.Select(static pattern => PathPattern.Parse(pattern).OrReject())];
        DateTimeOffset before = filter.Until ?? DateTimeOffset.MaxValue, since = DateTimeOffset.MinValue;
        foreach (string name in filter.Before) before = new[] { before, await MadeAtAsync(name) }.Min();
        foreach (string name in filter.Since) since = new[] { since, await MadeAtAsync(name) }.Max();
        ILookup<string, string> names = images.ToLookup(static image => image.Digest, static image => image.Reference);
        List<ImageInfo> found = [];
        foreach (ImageInfo image in images.Where(image => image.MadeAt < before && image.MadeAt > since))
        {
            if (ImageNames.IsId(image.Reference) && !names[image.Digest].All(ImageNames.IsId)) continue;
            if (filter.IsDangling == names[image.Digest].Any(static name => ImageNames.Parse(name) is { IsName: true })) continue;
            if (patterns.Length > 0 && !Array.Exists(patterns, pattern => FormsOf(image.Reference).Any(pattern.IsMatch))) continue;
            if (filter.Labels.IsEmpty && filter.WithoutLabels.IsEmpty) found.Add(image);
            else if (await labelsAsync(image.Digest) is var labels && filter.Labels.All(labels.Match) && !filter.WithoutLabels.Any(labels.Match))
                found.Add(image);
        }

        return found;

        async Task<DateTimeOffset> MadeAtAsync(string name)
        {
            string digest = await digestOfAsync(name);
            return images.FirstOrDefault(image => image.Digest == digest)?.MadeAt ?? throw ImageSearch.Missing(name);
        }
    }

    /// <summary>Returns all forms in which users may write the name. An id has none.</summary>
    private static IEnumerable<string> FormsOf(string reference) => !ImageNames.IsId(reference) && ImageNames.Parse(reference) is { } name
        ? [name.Familiar, name.FamiliarName, name.Canonical, $"{name.Domain}/{name.Path}"]
        : [];
}
