using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Images;
using Cluster.DockerFormat.Volumes;
using Cluster.Model.Time;

namespace Cluster.DockerApi.Machine;

/// <summary><c>/system/df</c>: what this machine keeps. Layers count for each image that has them.</summary>
internal sealed class DiskUsage(NodeConnection node)
{
    /// <summary>Since this version of the API the answer has a summary for each type.</summary>
    private const int VersionWithSummaries = 52;

    private static readonly string[] Types = ["container", "image", "volume", "build-cache"];

    public async Task AnswerAsync(ApiCall call)
    {
        string[] types = [.. call.Queries("type")];
        if (types.FirstOrDefault(static type => !Types.Contains(type)) is { } unknown)
            throw ApiException.Invalid($"unknown object type: {unknown}: you can use {string.Join(", ", Types)}");
        if (types.Length == 0) types = Types;
        JsonObject json = [];
        StandaloneContainerClient own = new(node);
        IReadOnlyList<LocalContainer> containers =
            types.Contains("container") || types.Contains("image") ? await own.ListWithTasksAsync(call.Ct) : [];
        if (types.Contains("image"))
        {
            Item[] images =
            [
                .. (await ImageRoutes.FindAsync(node, new ImageFilter(), call.Ct))
                    .Select(names => Of(names, containers)),
            ];
            json["LayersSize"] = images.Sum(static image => image.Bytes);
            Add("Images", "ImageUsage", images);
        }

        if (types.Contains("container"))
        {
            Dictionary<string, ContainerSize> sizes = await own.MeasureAsync("", call.Ct);
            Add("Containers", "ContainerUsage",
                [.. containers.Select(one => Of(one, sizes.GetValueOrDefault(one.Id)))]);
        }

        if (types.Contains("volume"))
        {
            ListVolumesRequest request = new() { WithSize = true };
            ListVolumesResponse volumes = await node.Volumes.ListVolumesAsync(request, cancellationToken: call.Ct);
            Add("Volumes", "VolumeUsage", [.. volumes.Volumes.Select(Of)]);
        }

        if (types.Contains("build-cache")) Add("BuildCache", "BuildCacheUsage", []);
        await call.ReplyAsync(json);

        // The lists stay in every version: scripts that name no version get the newest.
        void Add(string list, string summary, Item[] items)
        {
            json[list] = new JsonArray([.. items.Select(static item => item.Json)]);
            if (call.Version.Minor < VersionWithSummaries) return;
            json[summary] = new JsonObject
            {
                ["TotalCount"] = items.Length,
                ["ActiveCount"] = items.Count(static item => item.IsUsed),
                ["TotalSize"] = items.Sum(static item => item.Bytes),
                ["Reclaimable"] = items.Where(static item => !item.IsUsed).Sum(static item => item.Bytes),
            };
            if (call.Flag("verbose")) json[summary]!["Items"] = json[list]!.DeepClone();
        }
    }

    private static Item Of(IGrouping<string, Image> names, IReadOnlyList<LocalContainer> containers)
    {
        JsonObject json = ImageRoutes.Json(names);
        int users = containers.Count(container => container.ImageDigest == names.Key);
        (json["SharedSize"], json["Containers"]) = (0, users);
        return new Item(json, names.First().SizeBytes, users > 0);
    }

    private Item Of(LocalContainer container, ContainerSize? size)
    {
        JsonObject json = LocalContainerRow.Of(container, ClusterTime.FromUtc(node.Clock.GetUtcNow()));
        if (size is not null) LocalContainerJson.AddSize(json, size);
        bool isUsed = container.Status.State is LocalContainerState.Running or LocalContainerState.Restarting;
        return new Item(json, size?.WrittenBytes ?? 0, isUsed);
    }

    private static Item Of(Volume volume)
    {
        JsonObject json = VolumeJson.Of(volume);
        json["UsageData"] = new JsonObject { ["Size"] = volume.SizeBytes, ["RefCount"] = volume.Containers.Count };
        return new Item(json, Math.Max(0, volume.SizeBytes), volume.Containers.Count > 0);
    }

    private sealed record Item(JsonObject Json, long Bytes, bool IsUsed);
}
