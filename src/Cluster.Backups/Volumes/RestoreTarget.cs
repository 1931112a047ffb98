using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.Volumes;
using HeldVolumeKind = Cluster.Model.Volumes.HeldVolumeKind;
using NodeAvailability = Cluster.Model.States.NodeAvailability;
using VolumeClaim = Cluster.Api.V1.VolumeClaim;

namespace Cluster.Backups.Volumes;

/// <summary>Knows where a volume is and where services expect it, and chooses the node on which to restore it.</summary>
/// <param name="volume">The volume's name.</param>
/// <param name="nodes">What each node has of it.</param>
/// <param name="records">All nodes.</param>
/// <param name="services">All services.</param>
/// <param name="claims">The claims of existing services to volumes of this name.</param>
internal sealed class RestoreTarget(
    string volume,
    IReadOnlyList<VolumeNode> nodes,
    IReadOnlyList<NodeRecord> records,
    IReadOnlyList<ServiceRecord> services,
    IReadOnlyList<VolumeClaim> claims
)
{
    public static async Task<RestoreTarget> ReadAsync(DaemonConnection daemon, string volume, CancellationToken ct)
    {
        List<VolumeNode> nodes = await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest { Volume = volume }, ct);
        NodeRecord[] records = [.. (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel())];
        ServiceRecord[] services =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static one => one.Service.ToModel()),
        ];
        List<VolumeClaim> claims = [];
        foreach (ServiceRecord service in services.Where(service => MayMount(service, volume)))
        {
            ListVolumeClaimsResponse response = await daemon.CallAsync(() =>
                daemon.Control.ListVolumeClaimsAsync(new() { Service = service.Spec.Name }, daemon.Soon(ct))
            );
            claims.AddRange(response.Claims.Where(claim => claim.Volume == volume && claim.NodeId.Length > 0));
        }

        return new RestoreTarget(volume, nodes, records, services, claims);
    }

    /// <summary>The nodes that have a volume of this name, also those that are down.</summary>
    public IEnumerable<VolumeNode> Owners => nodes.Where(node => node.Find(volume) is not null);

    /// <summary>Returns the node with this id, which must respond.</summary>
    public VolumeNode NodeOf(string nodeId)
    {
        VolumeNode node = nodes.First(one => one.Found.NodeId == nodeId);
        return Responds(node) ? node : throw new CliException($"cannot restore on {node.Name}: {node.Found.Error}");
    }

    /// <summary>Returns the node on which the volume is expected. If that is gone, returns one that suits its services.</summary>
    public VolumeNode ChooseInPlace()
    {
        string[] places = [.. claims.Select(static claim => claim.NodeId).Distinct()];
        if (places.Length == 0)
        {
            places = [.. Owners.Select(static node => node.Found.NodeId)];
        }

        if (places.Length > 1)
        {
            throw new CliException($"volume {volume} is on several nodes: choose one with --node");
        }

        return nodes.FirstOrDefault(node => places.Contains(node.Found.NodeId) && Responds(node)) ?? ChooseSuitable();
    }

    /// <summary>Returns a node on which the volume's services can run. The volume's own node comes first.</summary>
    public VolumeNode ChooseSuitable()
    {
        ConstraintExpression[] constraints =
        [
            .. services
                .Where(service => MayMount(service, volume) && service.Job is null)
                .Where(service => IsClaimant(service) || Names(service, volume))
                .SelectMany(static service => service.Spec.Placement.Constraints)
                .Select(static text => ConstraintExpression.Parse(text).OrFail())
                .Where(static constraint => !constraint.IsAboutService),
        ];
        return nodes
            .Where(node => Responds(node) && RecordOf(node) is { } record && Suits(record))
            .OrderByDescending(node => node.Find(volume) is not null)
            .ThenBy(node => RecordOf(node)!.Description.Inventory.Names.Count())
            .FirstOrDefault()
            ?? throw new CliException($"no active node suits the services of volume {volume}: choose one with --node");

        bool Suits(NodeRecord node) =>
            node.Spec.Availability == NodeAvailability.Active
            && constraints.All(constraint => constraint.Matches(node));
    }

    /// <summary>Returns the claims that a restore on this node serves: its own, or else those whose data is gone.</summary>
    /// <exception cref="CliException">The restore would leave two volumes of this name to choose from.</exception>
    public IReadOnlyList<VolumeClaim> ClaimsServedBy(VolumeNode node)
    {
        VolumeClaim[] own = [.. claims.Where(claim => claim.NodeId == node.Found.NodeId)];
        if (own.Length > 0)
        {
            return own;
        }

        VolumeClaim[] orphaned = [.. claims.Where(claim => claim.Problem.Length > 0 || !IsUp(claim.NodeId))];
        if (orphaned.DistinctBy(static claim => claim.NodeId).Count() > 1)
        {
            throw new CliException(
                $"services have lost a volume {volume} on several nodes: restore each into a new volume"
            );
        }

        if (orphaned.Length == 0 && node.Find(volume) is null && Owners.FirstOrDefault(Responds) is { } owner)
        {
            throw new CliException($"volume {volume} is on {owner.Name}: restore it there, or into a new volume");
        }

        return orphaned;
    }

    /// <summary>Returns the id of the data that services expect, or else of the existing volume. Empty if unclear.</summary>
    /// <param name="node">Decides if several nodes have a volume of this name.</param>
    public string ExpectedId(VolumeNode node)
    {
        return IdAmong(claims.Select(static claim => (claim.NodeId, claim.VolumeId)))
            ?? IdAmong(records.SelectMany(LiveIds))
            ?? "";

        IEnumerable<(string NodeId, string Id)> LiveIds(NodeRecord record) =>
            record
                .Description.Inventory.Named(volume)
                .Where(static held => held.Kind == HeldVolumeKind.Live)
                .Select(held => (record.Id.ToString(), held.Identity.IdText));

        string? IdAmong(IEnumerable<(string NodeId, string Id)> places)
        {
            (string NodeId, string Id)[] known = [.. places.Where(static place => place.Id.Length > 0).Distinct()];
            return known is [var only] ? only.Id : Array.Find(known, place => place.NodeId == node.Found.NodeId).Id;
        }
    }

    private static bool Responds(VolumeNode node) => node.Found.Error.Length == 0;

    private static bool Names(ServiceRecord service, string volume) =>
        service.Spec.Container.Mounts.Any(mount => mount.Source == volume);

    /// <summary>A temporary job is about to be removed, and a template may give any name.</summary>
    private static bool MayMount(ServiceRecord service, string volume) =>
        !service.Removing
        && service.Spec.Labels.Get(BackupJobs.TemporaryLabel) is null
        && service.Spec.Container.Mounts.Any(mount =>
            mount.Source == volume || mount.Source.Contains("{{", StringComparison.Ordinal)
        );

    private bool IsClaimant(ServiceRecord service) => claims.Any(claim => claim.Service == service.Spec.Name);

    private bool IsUp(string nodeId) => nodes.Any(node => node.Found.NodeId == nodeId && Responds(node));

    private NodeRecord? RecordOf(VolumeNode node) =>
        records.FirstOrDefault(record => record.Id.ToString() == node.Found.NodeId);
}
