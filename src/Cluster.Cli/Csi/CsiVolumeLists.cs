using Cluster.Model.Csi;

namespace Cluster.Cli.Csi;

/// <summary>Finds the volumes of CSI drivers for the <c>volume</c> commands, and makes their rows.</summary>
internal static class CsiVolumeLists
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "VOLUME NAME"), new("Name", "VOLUME NAME"), new("Group", "GROUP"), new("Driver", "DRIVER"),
            new("Availability", "AVAILABILITY"), new("Size", "SIZE"), new("Status", "STATUS"), new("Node", "NODE"),
            new("Services", "SERVICE"), new("CreatedAt", "CREATED"), new("Containers", "CONTAINERS"), new("Labels", "LABELS"),
        ],
        "{{.Name}}\t{{.Group}}\t{{.Driver}}\t{{.Availability}}\t{{.Size}}\t{{.Status}}");

    /// <summary><c>volume ls --cluster</c>.</summary>
    public static async Task WriteAsync(
        DaemonConnection daemon, CliContext context, ListFilter filter, string? format, bool isQuiet, CancellationToken ct)
    {
        // This call explains why a machine that is no manager cannot answer.
        await daemon.CallAsync(() => daemon.Control.GetClusterAsync(new(), daemon.Soon(ct)));
        await Format.WriteAsync(context.Output, format, isQuiet, await RowsAsync(daemon, context, filter, ct));
    }

    /// <summary>The rows also have the fields of local volumes, so that one table can show both kinds.</summary>
    public static async Task<IReadOnlyList<JsonObject>> RowsAsync(
        DaemonConnection daemon, CliContext context, ListFilter filter, CancellationToken ct)
    {
        CsiVolume[] volumes = [.. (await daemon.Csi.ListAsync(ct)).Where(volume => IsWanted(volume, filter))];
        if (volumes.Length == 0) return [];
        Dictionary<string, string> nodes = await NodeNamesAsync(daemon, ct);
        ILookup<string, string> services = (await daemon.ListServicesAsync(ct)).Select(static one => one.Service.Spec.ToModel())
            .SelectMany(static spec => spec.Container.Mounts.Where(static mount => mount.Type == Model.States.MountType.Cluster),
                static (spec, mount) => (mount.Source, spec.Name))
            .ToLookup(static use => use.Source, static use => use.Name, StringComparer.Ordinal);
        return [.. volumes.Select(volume => new JsonObject
        {
            ["ID"] = volume.Name,
            ["Name"] = volume.Name,
            ["Group"] = volume.Spec.Group,
            ["Driver"] = volume.Spec.Driver,
            ["Availability"] = volume.Spec.Availability.Word(),
            ["Size"] = volume.Info is { CapacityBytes: > 0 and var bytes } ? HumanText.DecimalSize(bytes) : "",
            ["Status"] = volume.Status,
            ["Node"] = string.Join(',', volume.Attachments.Select(one => nodes.GetValueOrDefault(one.NodeId.ToString(), "(removed)"))
                .Order(StringComparer.Ordinal)),
            ["Services"] = string.Join(',', services[volume.Name].Union(services[CsiVolumeSpec.GroupPrefix + volume.Spec.Group])),
            ["CreatedAt"] = HumanText.Ago(volume.Meta.CreatedAt, context.Time),
            ["Containers"] = volume.Users.DistinctBy(static user => user.TaskId).Count(),
            ["Labels"] = CsiSyntax.Format(volume.Spec.Labels),
            ["Mountpoint"] = "",
            ["Copies"] = $"by {volume.Spec.Driver}",
        })];
    }

    /// <summary>The rows for <c>volume snapshot ls</c>.</summary>
    /// <param name="volume">Empty for all volumes.</param>
    public static async Task<IEnumerable<JsonObject>> SnapshotRowsAsync(
        DaemonConnection daemon, CliContext context, string volume, CancellationToken ct) =>
        from one in await CsiVolumeCalls.UnlessUnavailableAsync(() => daemon.Csi.ListAsync(ct)) ?? []
        where volume.Length == 0 || one.Name == volume
        from snapshot in one.Snapshots
        select new JsonObject
        {
            ["ID"] = snapshot.Name,
            ["Name"] = snapshot.Name,
            ["Volume"] = one.Name,
            ["Node"] = $"({one.Spec.Driver})",
            ["Age"] = HumanText.Ago(snapshot.CreatedAt, context.Time),
            ["TakenAt"] = HumanText.Rfc3339(snapshot.CreatedAt),
            ["Size"] = snapshot.Removing ? "being removed" : snapshot.IsReady ? HumanText.DecimalSize(snapshot.SizeBytes) : "being created",
        };

    private static async Task<Dictionary<string, string>> NodeNamesAsync(DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.ListNodesAsync(ct)).ToDictionary(static node => node.Id, static node => node.Spec.Name, StringComparer.Ordinal);

    private static bool IsWanted(CsiVolume volume, ListFilter filter) =>
        filter.AllowsPattern("name", volume.Name)
        && filter.AllowsLabels("label", volume.Spec.Labels)
        && filter.Allows("driver", driver => driver == volume.Spec.Driver)
        && filter.Allows("dangling", value => (value.ToLowerInvariant() is "true" or "1") == volume.Users.IsEmpty);
}
