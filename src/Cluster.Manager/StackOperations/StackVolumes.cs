using Cluster.Api.Codec;
using Cluster.Control.Volumes;
using Cluster.Manager.Api;
using Cluster.Model.Objects;
using Cluster.Model.Volumes;
using Cluster.Store;

namespace Cluster.Manager.StackOperations;

/// <summary>
/// The local volumes that the services of a stack mount, whether they run or not, with the nodes that have the live
/// data. A volume that no task has created yet is left out.
/// </summary>
internal sealed class StackVolumes
{
    private readonly List<StackVolume> _volumes = [];
    private readonly List<string> _obstacles = [];

    /// <param name="data">The inventory of the stack's services.</param>
    /// <param name="others">The services outside the stack.</param>
    /// <param name="nodes">What the nodes have said just now.</param>
    /// <param name="claims">The claims of the stack's services, with their problems.</param>
    public StackVolumes(
        DataInventory data,
        IEnumerable<ServiceRecord> others,
        IReadOnlyList<V1.NodeVolumes> nodes,
        IEnumerable<V1.VolumeClaim> claims
    )
    {
        ServiceVolumeNames mountedByOthers = new(
            others.Where(static service => service.Spec.Container.OneOff is null),
            static mount => mount.Subpath != VolumeSnapshotNames.Subpath
        );
        ILookup<(string, string), string> problems = claims
            .Where(static claim => claim.Problem.Length > 0)
            .ToLookup(static claim => (claim.NodeId, claim.Volume), static claim => claim.Problem);
        Nodes = nodes;
        foreach (DataPlace place in data.Places.Where(static place => place.Kind == PlaceKind.Volume))
        {
            Add(place, mountedByOthers, problems[(place.NodeId.ToString(), place.Name)].FirstOrDefault());
        }

        Skipped =
        [
            .. data
                .Places.Where(static place => place.Kind != PlaceKind.Volume)
                .SelectMany(static place => place.Users.Where(static user => !user.IsReadOnly).Select(place.Describe))
                .Distinct(),
        ];
    }

    /// <summary>All nodes, with their volumes and snapshots at the time of the query.</summary>
    public IReadOnlyList<V1.NodeVolumes> Nodes { get; }

    /// <summary>Sorted by name and node.</summary>
    public IReadOnlyList<StackVolume> Volumes => _volumes;

    /// <summary>A sentence for each place with data that no snapshot of a local volume contains.</summary>
    public IReadOnlyList<string> Skipped { get; }

    /// <summary>A sentence for each volume whose data is unavailable now.</summary>
    public IReadOnlyList<string> Obstacles => _obstacles;

    /// <param name="planned">Services that are about to be deployed to the stack. Their existing volumes count too.</param>
    public static StackVolumes Of(
        StoreView view,
        IReadOnlyList<V1.NodeVolumes> nodes,
        string stack,
        params IEnumerable<ServiceRecord> planned
    )
    {
        ILookup<bool, ServiceRecord> byMembership = view
            .Services.Concat(planned)
            .ToLookup(service => !service.Removing && service.Spec.Labels.Get(StackRecord.Label) == stack);
        IEnumerable<V1.VolumeClaim> claims = byMembership[true]
            .Select(static service => service.Spec.Name)
            .Distinct()
            .SelectMany(view.VolumeClaimsOfService)
            .Select(claim => ControlService.Describe(view, claim));
        DataInventory data = view.DataOf(InventoryCodec.Refresh(view.Nodes, nodes), [.. byMembership[true]]);
        return new(data, byMembership[false], nodes, claims);
    }

    /// <summary>Refuses the request if there are <see cref="Obstacles"/>.</summary>
    public void RequireAvailable()
    {
        if (Obstacles.Count > 0)
        {
            throw Replies.Unmet(string.Join("; ", Obstacles.Distinct()));
        }
    }

    private void Add(DataPlace place, ServiceVolumeNames mountedByOthers, string? problem)
    {
        string nodeId = place.NodeId.ToString();
        V1.NodeVolumes? node = Nodes.FirstOrDefault(one => one.NodeId == nodeId);
        if (node is null || node.Volumes.All(volume => volume.Name != place.Name))
        {
            _obstacles.Add(
                problem
                    ?? $"the data of volume {place.Name} is missing: 'cluster explain {place.Services[0]}' says what to do"
            );
            return;
        }

        string[] otherServices =
        [
            .. mountedByOthers
                .UsersOf(place.Name)
                .Select(static user => user.Service)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
        _volumes.Add(
            new StackVolume(place.Name, node, place.Services, otherServices) { IsReadOnly = place.IsReadOnly }
        );
        if (node.Error.Length > 0)
        {
            _obstacles.Add($"volume {place.Name} is on node {node.NodeName}, but {node.Error}");
        }

        if (problem is not null)
        {
            _obstacles.Add(problem);
        }
    }
}
