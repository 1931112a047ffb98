using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>The volumes of all nodes, their copies, and the volumes of CSI drivers.</summary>
internal static class VolumeList
{
    /// <summary>Asks the nodes, which measure their volumes.</summary>
    /// <param name="daemon">A connection with the viewer's permissions.</param>
    /// <param name="node">Empty means all nodes.</param>
    /// <param name="ct">Cancels the calls.</param>
    public static async Task<JsonNode> ReadAsync(ClusterConnection daemon, string node, CancellationToken ct)
    {
        List<JsonObject> local = [];
        List<string> errors = [];
        using AsyncServerStreamingCall<NodeVolumes> nodes =
            daemon.VolumeData.ListNodeVolumes(new() { Node = node, WithSize = true }, daemon.Soon(ct));
        while (await nodes.ResponseStream.MoveNext(ct))
        {
            NodeVolumes answer = nodes.ResponseStream.Current;
            if (answer.Error.Length > 0) errors.Add($"{answer.NodeName}: {answer.Error}");
            local.AddRange(answer.Volumes.Select(volume => Of(volume, answer)));
        }

        return new JsonObject
        {
            ["local"] = new JsonArray([.. local]),
            ["errors"] = JsonText.Of(errors),
            ["csi"] =
                new JsonArray([.. (await daemon.Csi.ListAsync(ct)).Select(static volume => Of(volume.ToProto()))]),
        };
    }

    /// <summary>Returns one volume with its snapshots. The volume is null if the node does not have it.</summary>
    /// <param name="daemon">A connection with the viewer's permissions.</param>
    /// <param name="of">The volume's name and its node's id, as <c>NAME/NODE</c>.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task<JsonNode> ReadOneAsync(ClusterConnection daemon, string of, CancellationToken ct)
    {
        if (of.Split('/') is not [{ Length: > 0 } name, { Length: > 0 } node]) throw new PageError("the address lacks the volume or its node");
        using AsyncServerStreamingCall<NodeVolumes> nodes =
            daemon.VolumeData.ListNodeVolumes(new() { Node = node, Volume = name, WithSize = true }, daemon.Soon(ct));
        NodeVolumes answer = await nodes.ResponseStream.MoveNext(ct) ? nodes.ResponseStream.Current : new();
        Volume? volume = answer.Volumes.FirstOrDefault(one => one.Name == name);
        if (volume is null && answer.Error.Length > 0) throw new PageError($"{answer.NodeName}: {answer.Error}");
        IEnumerable<JsonObject> snapshots = answer.Snapshots
            .Where(snapshot => snapshot.Volume == name && !Model.Volumes.VolumeSnapshotNames.IsCopy(snapshot.Name))
            .Select(static snapshot => new JsonObject
            {
                ["name"] = snapshot.Name,
                ["at"] = ObjectJson.Milliseconds(snapshot.TakenAtTicks),
                ["size"] = snapshot.SizeBytes,
            });
        return new JsonObject
        {
            ["volume"] = volume is null ? null : Of(volume, answer),
            ["snapshots"] = new JsonArray([.. snapshots]),
            ["nodeError"] = answer.Error,
        };
    }

    /// <summary>
    /// Returns the volumes that have copies or are moving. No node is asked, so the page may ask often.
    /// </summary>
    public static async Task<JsonNode> ReadCopiesAsync(ClusterConnection daemon, CancellationToken ct)
    {
        ListManagedVolumesResponse all = await PageQueries.UnlessOlderAsync(
            () => daemon.CallAsync(() => daemon.Control.ListManagedVolumesAsync(new(), daemon.Soon(ct))));
        long now = daemon.Clock.GetUtcNow().UtcTicks;
        return new JsonArray([.. all.Volumes.Select(state => new JsonObject
        {
            ["name"] = state.Volume.Name,
            ["node"] = state.Volume.NodeId,
            ["wanted"] = state.Volume.Policy?.Copies,
            ["progress"] = state.Progress,
            ["loss"] = state.Loss,
            ["error"] = state.Volume.Error,
            ["current"] = state.Health?.CurrentCopies,
            ["holders"] = new JsonArray(
                [.. state.Volume.Holders.Where(static holder => !holder.Leaving).Select(holder => Of(holder, state.Health, now))]),
        })]);
    }

    private static JsonObject Of(Volume volume, NodeVolumes node) => new()
    {
        ["name"] = volume.Name,
        ["node"] = node.NodeId,
        ["size"] = node.Error.Length > 0 || volume.Storage is not null ? null : volume.SizeBytes,
        ["createdAt"] = ObjectJson.Milliseconds(volume.CreatedAtTicks),
        ["storage"] = volume.Storage?.FileSystem,
        ["isUsed"] = volume.Containers.Count > 0,
        ["snapshots"] = node.Snapshots.Count(snapshot => snapshot.Volume == volume.Name),
        ["services"] = JsonText.Of(node.Services.GetValueOrDefault(volume.Name, "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)),
    };

    /// <param name="health">Null from a leader of the last release.</param>
    private static JsonObject Of(VolumeHolder holder, VolumeHealth? health, long now)
    {
        ReplicaHealth? replica = health?.Replicas.FirstOrDefault(one => one.NodeId == holder.NodeId);
        long takenAt = replica is { HasAgeTicks: true } ? now - replica.AgeTicks : holder.Copy?.TakenAtTicks ?? 0;
        return new JsonObject
        {
            ["node"] = holder.NodeId,
            ["at"] = ObjectJson.Milliseconds(takenAt),
            ["error"] = holder.Error,
            ["isSyncing"] = replica is null ? takenAt == 0 : replica.State == ReplicaState.Unspecified,
            ["staleBecause"] = replica?.Reason ?? holder.Error,
        };
    }

    /// <summary>The driver's options and context may contain credentials, so they are left out.</summary>
    private static JsonObject Of(CsiVolume volume) => new()
    {
        ["name"] = volume.Spec.Name,
        ["driver"] = volume.Spec.Driver,
        ["size"] = volume.Info?.CapacityBytes,
        ["isCreated"] = volume.Info is not null,
        ["isRemoving"] = volume.Removing,
        ["nodes"] = JsonText.Of(volume.Attachments.Select(static attachment => attachment.NodeId)),
        ["snapshots"] = volume.Snapshots.Count,
        ["error"] = volume.Problem?.Message,
    };
}
