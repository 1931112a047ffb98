using Cluster.Backups.Catalog;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;
using V1 = Cluster.Api.V1;

namespace Cluster.Backups.Scheduling;

/// <summary>A place that belongs in a backup.</summary>
/// <param name="Volume">The place, without a snapshot.</param>
/// <param name="Obstacle">Why it cannot be saved now, or null.</param>
/// <param name="HasNamesake">Whether another node has a volume of this name.</param>
internal sealed record SelectedVolume(SavedVolume Volume, string? Obstacle, bool HasNamesake)
{
    /// <summary>Whether it is a volume of which each snapshot is a full copy.</summary>
    public bool IsUnprepared { get; init; }

    /// <summary>The sources of the bind mounts that are saved with this one, because they are below it.</summary>
    public IReadOnlyList<string> Parts { get; init; } = [];
}

/// <summary>Takes the places that a schedule covers from the inventory, and finds out which cannot be saved now.</summary>
/// <param name="state">Has the inventory.</param>
/// <param name="scope">What the schedule covers.</param>
/// <param name="listed">What the nodes have said just now.</param>
internal sealed class VolumeSelection(SavedState state, BackupScope scope, IReadOnlyList<V1.NodeVolumes> listed)
{
    private readonly DataInventory _data = state.DataWith(listed);

    private readonly ILookup<string, string> _holders = listed
        .SelectMany(static node => node.Volumes.Select(volume => (node.NodeId, volume.Name)))
        .ToLookup(static held => held.Name, static held => held.NodeId);

    /// <summary>Asks the nodes for their volumes, and the managers whether those are the right data.</summary>
    public static async Task<IReadOnlyList<SelectedVolume>> FindAsync(
        DaemonConnection daemon,
        SavedState state,
        BackupScope scope,
        CancellationToken ct
    )
    {
        List<VolumeNode> nodes = await VolumeNode.ListAsync(daemon, new V1.ListNodeVolumesRequest(), ct);
        if (nodes is [{ IsInCluster: false }])
        {
            throw new CliException("no manager lists the volumes of the nodes");
        }

        List<V1.VolumeClaim> claims = [];
        IEnumerable<string> claiming = state.Claims.Select(static claim => claim.Key.Service);
        foreach (string service in claiming.Intersect(state.Services.Select(static one => one.Spec.Name)))
        {
            V1.ListVolumeClaimsRequest request = new() { Service = service };
            V1.ListVolumeClaimsResponse response = await daemon.CallAsync(() =>
                daemon.Control.ListVolumeClaimsAsync(request, daemon.Soon(ct))
            );
            claims.AddRange(response.Claims);
        }

        return new VolumeSelection(state, scope, [.. nodes.Select(static node => node.Found)]).Select(claims);
    }

    /// <param name="reviewed">The claims as the managers judge them.</param>
    public IReadOnlyList<SelectedVolume> Select(IReadOnlyList<V1.VolumeClaim> reviewed)
    {
        ILookup<(string, string), string> problems = reviewed
            .Where(static claim => claim.Problem.Length > 0)
            .ToLookup(static claim => (claim.NodeId, claim.Volume), static claim => claim.Problem);
        List<SelectedVolume> selected = [];
        DataPlace[] included = [.. _data.Places.Where(place => scope.Includes(_data, place))];
        foreach ((DataPlace place, string[] parts) in MergeNested(included))
        {
            SavedVolume volume = SavedVolume.Of(place);
            V1.NodeVolumes? answer = listed.FirstOrDefault(one => one.NodeId == volume.NodeId);
            string? obstacle = FindNodeObstacle(place, answer)
                ?? problems[(volume.NodeId, volume.Name)].FirstOrDefault();
            if (place.Kind == PlaceKind.Volume && !_holders[volume.Name].Contains(volume.NodeId))
            {
                obstacle ??= "its data is missing";
            }

            bool hasNamesake = _holders[volume.Name].Any(other => other != volume.NodeId);
            selected.Add(
                new SelectedVolume(volume, obstacle, hasNamesake)
                {
                    IsUnprepared = place.Kind == PlaceKind.Volume && answer?.Unprepared.Contains(volume.Name) == true,
                    Parts = parts,
                }
            );
        }

        return selected;
    }

    /// <summary>A path below another one is saved as part of that. Only its node can confirm that its files are there.</summary>
    private static IEnumerable<(DataPlace Place, string[] Parts)> MergeNested(DataPlace[] places)
    {
        ILookup<Model.Ids.NodeId, DataPlace> paths = places
            .Where(static place => place.Kind == PlaceKind.Path)
            .ToLookup(static place => place.NodeId);
        foreach (DataPlace place in places)
        {
            if (place.Kind != PlaceKind.Path)
            {
                yield return (place, []);
            }
            else if (
                !paths[place.NodeId]
                    .Any(outer => outer.Name != place.Name && HostPaths.Contains(outer.Name, place.Name))
            )
            {
                DataPlace[] all = [.. paths[place.NodeId].Where(inner => HostPaths.Contains(place.Name, inner.Name))];
                DataPlace merged = place with { Users = [.. all.SelectMany(static part => part.Users)] };
                yield return (merged, [.. all.Select(static part => part.Name).Except([place.Name])]);
            }
        }
    }

    private string? FindNodeObstacle(DataPlace place, V1.NodeVolumes? answer)
    {
        if (_data.NodeOf(place) is not NodeRecord node)
        {
            return $"its node is not in the cluster: 'cluster explain {place.Services[0]}' says what to do";
        }

        string? silence = answer is { Error.Length: > 0 } ? $"node {node.Name} was not queried: {answer.Error}" : null;
        return BackupSchedule.FindObstacle(node) ?? silence;
    }
}
