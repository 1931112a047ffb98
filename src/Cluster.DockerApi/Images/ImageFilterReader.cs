using Cluster.Api.V1;

namespace Cluster.DockerApi.Images;

/// <summary>Reads the filters of <c>docker images</c> and <c>docker image prune</c>.</summary>
internal static class ImageFilterReader
{
    private const string Dangling = "dangling", Label = "label", NoLabel = "label!", Until = "until";

    public static ImageFilter OfList(ApiCall call, TimeProvider clock)
    {
        ListFilters filters = call.Filters("before", Dangling, Label, NoLabel, "reference", "since", Until);
        ImageFilter filter = Read(filters, clock);
        filter.References.Add(filters.Of("reference") ?? []);
        filter.Before.Add(filters.Of("before") ?? []);
        filter.Since.Add(filters.Of("since") ?? []);
        if (filters.Of(Dangling) is not null) filter.Dangling = filters.AllowsFlag(Dangling, true);
        return filter;
    }

    /// <summary>By default only unnamed images are pruned. <c>dangling=false</c> selects all.</summary>
    public static ImageFilter OfPrune(ApiCall call, TimeProvider clock)
    {
        ListFilters filters = call.Filters(Dangling, Label, NoLabel, Until);
        ImageFilter filter = Read(filters, clock);
        if (filters.AllowsFlag(Dangling, true)) filter.Dangling = true;
        return filter;
    }

    private static ImageFilter Read(ListFilters filters, TimeProvider clock) => new()
    {
        Labels = { filters.Of(Label) ?? [] },
        WithoutLabels = { filters.Of(NoLabel) ?? [] },
        UntilTicks = filters.TimeOf(Until, clock).Ticks,
    };
}
