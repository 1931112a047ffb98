using Cluster.Api.V1;
using Cluster.Backups.Catalog;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using VolumeClaim = Cluster.Model.Volumes.VolumeClaim;

namespace Cluster.Backups.Scheduling;

/// <summary>A volume that belongs in a backup.</summary>
/// <param name="Volume">The volume, without a snapshot.</param>
/// <param name="Obstacle">Why it cannot be saved now, or null.</param>
/// <param name="HasNamesake">Whether another node has a volume of this name.</param>
internal sealed record SelectedVolume(SavedVolume Volume, string? Obstacle, bool HasNamesake)
{
    /// <summary>Whether each snapshot of it is a full copy.</summary>
    public bool IsUnprepared { get; init; }
}

/// <summary>Finds the local volumes of all services, and the data that services expect but no node has.</summary>
internal sealed class VolumeSelection(SavedState state, IReadOnlyList<NodeVolumes> listed)
{
    private readonly ServiceVolumeNames _names = new(state.Services);
    private readonly Dictionary<string, ServiceRecord> _services = state.Services.ToDictionary(static one =>
        one.Spec.Name
    );

    /// <summary>Asks the nodes for their volumes, and the managers whether those are the right data.</summary>
    public static async Task<IReadOnlyList<SelectedVolume>> FindAsync(
        DaemonConnection daemon,
        SavedState state,
        CancellationToken ct
    )
    {
        List<VolumeNode> nodes = await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest(), ct);
        if (nodes is [{ IsInCluster: false }])
        {
            throw new CliException("no manager lists the volumes of the nodes");
        }

        List<Api.V1.VolumeClaim> claims = [];
        foreach (string service in state.Claims.Select(static claim => claim.Key.Service).Distinct())
        {
            if (state.Services.Any(one => one.Spec.Name == service))
            {
                ListVolumeClaimsRequest request = new() { Service = service };
                claims.AddRange(
                    (
                        await daemon.CallAsync(() => daemon.Control.ListVolumeClaimsAsync(request, daemon.Soon(ct)))
                    ).Claims
                );
            }
        }

        return new VolumeSelection(state, [.. nodes.Select(static node => node.Found)]).Select(claims);
    }

    /// <param name="reviewed">The claims as the managers judge them.</param>
    public IReadOnlyList<SelectedVolume> Select(IReadOnlyList<Api.V1.VolumeClaim> reviewed)
    {
        ILookup<string, VolumeClaim> claims = state.Claims.Where(IsInUse).ToLookup(static claim => claim.Key.Volume);
        ILookup<string, string> holders = listed
            .SelectMany(static node => node.Volumes.Select(volume => (node.NodeId, Volume: volume)))
            .Where(static held => held.Volume.Storage is null)
            .ToLookup(static held => held.Volume.Name, static held => held.NodeId);
        List<SelectedVolume> selected = [];
        foreach (string name in holders.Select(static one => one.Key).Union(claims.Select(static one => one.Key)))
        {
            string[] services = ServicesOf(name);
            string[] claimed = [.. claims[name].Select(static claim => claim.NodeId.ToString())];

            // Beside a claimed volume, another of its name is a leftover, unless each node has its own.
            bool areAllUsed = claimed.Length == 0 || services.Any(service => _services[service].Spec.Mode.IsGlobal());
            IEnumerable<string> present = holders[name].Where(node => areAllUsed || claimed.Contains(node));
            IEnumerable<string> needed = claims[name].Where(IsNeeded).Select(static claim => claim.NodeId.ToString());
            foreach (string node in services.Length > 0 ? present.Union(needed) : [])
            {
                VolumeClaim? claim = claims[name].FirstOrDefault(one => one.NodeId.ToString() == node);
                SavedVolume volume = Describe(name, node, services, claim);
                string? obstacle = FindObstacle(volume, holders[name].Contains(node), reviewed);
                bool hasNamesake = holders[name].Any(other => other != node);
                bool isUnprepared = listed.Any(one => one.NodeId == node && one.Unprepared.Contains(name));
                selected.Add(new SelectedVolume(volume, obstacle, hasNamesake) { IsUnprepared = isUnprepared });
            }
        }

        return [.. selected.OrderBy(static one => one.Volume.Name, StringComparer.Ordinal)];
    }

    private string[] ServicesOf(string volume) =>
        _names.ServicesOf(volume).Split(',', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Claims outlive their service and its mounts.</summary>
    private bool IsInUse(VolumeClaim claim) =>
        !claim.NodeId.IsNone
        && ServicesOf(claim.Key.Volume).Contains(claim.Key.Service)
        && !BackupLabels.IsBackup(_services[claim.Key.Service].Spec);

    /// <summary>A stopped service needs its data, but a slot that was scaled away does not.</summary>
    private bool IsNeeded(VolumeClaim claim) =>
        claim.Key.Slot <= Math.Max(1, _services[claim.Key.Service].Spec.Replicas);

    private NodeRecord? FindNode(string id) => state.Nodes.FirstOrDefault(node => node.Id.ToString() == id);

    private SavedVolume Describe(string name, string nodeId, string[] services, VolumeClaim? claim)
    {
        NodeRecord? node = FindNode(nodeId);
        Model.Volumes.VolumeIdentity identity = claim?.Identity ?? default;
        if (identity.IsNone && node is not null)
        {
            identity = node.Description.HeldVolumes.FirstOrDefault(held =>
                held.Name == name && held.Kind == Model.Volumes.HeldVolumeKind.Live
            )?.Identity
                ?? default;
        }

        return new SavedVolume(name, nodeId, node?.Name ?? claim?.FormerNode ?? nodeId, identity.IdText, services);
    }

    private string? FindObstacle(SavedVolume volume, bool isPresent, IReadOnlyList<Api.V1.VolumeClaim> reviewed)
    {
        if (FindNode(volume.NodeId) is not { } node)
        {
            return $"its node is not in the cluster: 'cluster explain {volume.Services[0]}' says what to do";
        }

        if (BackupSchedule.FindObstacle(node) is { } obstacle)
        {
            return obstacle;
        }

        if (listed.FirstOrDefault(one => one.NodeId == volume.NodeId) is { Error.Length: > 0 } silent)
        {
            return $"node {node.Name} was not queried: {silent.Error}";
        }

        string? problem = reviewed
            .FirstOrDefault(claim =>
                claim.Volume == volume.Name && claim.NodeId == volume.NodeId && claim.Problem.Length > 0
            )
            ?.Problem;
        return problem ?? (isPresent ? null : "its data is missing");
    }
}
