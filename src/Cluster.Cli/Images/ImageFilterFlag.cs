using Cluster.Api.V1;

namespace Cluster.Cli.Images;

/// <summary>Parses <c>--filter</c> for images.</summary>
internal static class ImageFilterFlag
{
    public const string Help = "label=KEY or label=KEY=VALUE, label!=… for images without the label, until=24h for images created before then";

    /// <param name="filters">The filters as given.</param>
    /// <param name="time">The clock.</param>
    /// <param name="more">The command's own keys, in addition to the common ones.</param>
    public static ImageFilter Read(string[]? filters, TimeProvider time, params string[] more)
    {
        ListFilter filter = ListFilter.Parse(filters ?? [], [.. more, "label", "label!", "until"]).Only("dangling", "true", "false");
        ImageFilter read = new()
        {
            References = { filter.Of("reference") },
            Labels = { filter.Of("label") },
            WithoutLabels = { filter.Of("label!") },
            Before = { filter.Of("before") },
            Since = { filter.Of("since") },
            UntilTicks = PointInTime.Parse("--filter until", filter.Of("until") is [.., var until] ? until : null, time).Ticks,
        };
        if (filter.Of("dangling") is [.., var dangling]) read.Dangling = dangling.Equals("true", StringComparison.OrdinalIgnoreCase);
        return read;
    }
}
