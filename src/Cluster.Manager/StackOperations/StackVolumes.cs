using Cluster.Manager.Api;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using ServiceVolumeNames = Cluster.Model.Volumes.ServiceVolumeNames;
using VolumeClaim = Cluster.Api.V1.VolumeClaim;

namespace Cluster.Manager.StackOperations;

/// <summary>
/// The local volumes that the services of a stack mount, whether they run or not, with the nodes that have the live
/// data. A volume that no task has created yet is left out.
/// </summary>
internal sealed class StackVolumes
{
    private readonly ServiceRecord[] _members;
    private readonly ServiceVolumeNames _mounted;
    private readonly ServiceVolumeNames _written;
    private readonly ServiceVolumeNames _mountedByOthers;
    private readonly HashSet<string> _shares;

    /// <param name="stack">The name of the stack.</param>
    /// <param name="services">All services of the cluster.</param>
    /// <param name="nodes">What the nodes have.</param>
    /// <param name="claims">The claims of the stack's services.</param>
    /// <param name="shares">The volumes that were created as network shares, which mounts do not show.</param>
    public StackVolumes(
        string stack,
        IReadOnlyList<ServiceRecord> services,
        IReadOnlyList<V1.NodeVolumes> nodes,
        IReadOnlyList<VolumeClaim> claims,
        IEnumerable<string> shares
    )
    {
        _members = [.. services.Where(service => IsMember(stack, service))];
        _mounted = new ServiceVolumeNames(_members, static mount => mount.Storage is null);
        _written = new ServiceVolumeNames(_members, static mount => !mount.ReadOnly);
        _mountedByOthers = new ServiceVolumeNames(
            services.Where(service => !IsMember(stack, service) && service.Spec.Container.OneOff is null),
            static mount => mount.Subpath != Model.Volumes.VolumeSnapshotNames.Subpath
        );
        _shares =
        [
            .. shares,
            .. nodes
                .SelectMany(static node => node.Volumes)
                .Where(static one => one.Storage is not null)
                .Select(static one => one.Name),
        ];
        Nodes = nodes;
        Volumes =
        [
            .. nodes.SelectMany(node => FindOn(node, claims)).OrderBy(static one => one.Name, StringComparer.Ordinal),
        ];
        Skipped = [.. _members.SelectMany(FindSkipped).Distinct()];
        Obstacles = [.. FindObstacles(claims).Distinct()];
    }

    /// <summary>All nodes, with their volumes and snapshots at the time of the query.</summary>
    public IReadOnlyList<V1.NodeVolumes> Nodes { get; }

    /// <summary>Sorted by name and node.</summary>
    public IReadOnlyList<StackVolume> Volumes { get; }

    public IReadOnlyList<SkippedMount> Skipped { get; }

    /// <summary>A sentence for each volume whose data is unavailable now.</summary>
    public IReadOnlyList<string> Obstacles { get; }

    /// <param name="planned">Services that are about to be deployed to the stack. Their existing volumes count too.</param>
    public static StackVolumes Of(
        StoreView view,
        IReadOnlyList<V1.NodeVolumes> nodes,
        string stack,
        params IEnumerable<ServiceRecord> planned
    )
    {
        ServiceRecord[] services = [.. view.Services, .. planned];
        IEnumerable<VolumeClaim> claims = services
            .Where(service => IsMember(stack, service))
            .Select(static service => service.Spec.Name)
            .Distinct()
            .SelectMany(view.VolumeClaimsOfService)
            .Select(claim => Api.ControlService.Describe(view, claim));
        return new(
            stack,
            services,
            nodes,
            [.. claims],
            view.Nodes.SelectMany(static node => node.Description.SharedVolumes)
        );
    }

    /// <summary>Refuses the request if there are <see cref="Obstacles"/>.</summary>
    public void RequireAvailable()
    {
        if (Obstacles.Count > 0)
        {
            throw Replies.Unmet(string.Join("; ", Obstacles));
        }
    }

    private static bool IsMember(string stack, ServiceRecord service) =>
        !service.Removing && service.Spec.Labels.Get(StackRecord.Label) == stack;

    private static string[] ServicesOf(ServiceVolumeNames names, string volume) =>
        names.ServicesOf(volume).Split(',', StringSplitOptions.RemoveEmptyEntries);

    private IEnumerable<StackVolume> FindOn(V1.NodeVolumes node, IReadOnlyList<VolumeClaim> claims)
    {
        foreach (string name in node.Volumes.Select(static volume => volume.Name).Except(_shares))
        {
            string[] services = ServicesOf(_mounted, name);
            if (services.Length > 0 && IsLive(node, name, services, claims))
            {
                yield return new StackVolume(name, node, services, ServicesOf(_mountedByOthers, name))
                {
                    IsReadOnly = _written.ServicesOf(name).Length == 0,
                };
            }
        }
    }

    /// <summary>Beside a claimed volume, another of its name is a leftover, unless each node has its own.</summary>
    private bool IsLive(V1.NodeVolumes node, string volume, string[] services, IReadOnlyList<VolumeClaim> claims)
    {
        if (_members.Any(member => member.Spec.Mode.IsGlobal() && services.Contains(member.Spec.Name)))
        {
            return true;
        }

        string[] claimed =
        [
            .. claims.Where(claim => claim.Volume == volume && IsInUse(claim)).Select(static claim => claim.NodeId),
        ];
        return claimed.Length == 0 || claimed.Contains(node.NodeId);
    }

    /// <summary>Claims outlive their service and its mounts.</summary>
    private bool IsInUse(VolumeClaim claim) =>
        claim.NodeId.Length > 0 && ServicesOf(_mounted, claim.Volume).Contains(claim.Service);

    /// <summary>A stopped service needs its data, but a slot that was scaled away does not.</summary>
    private bool IsNeeded(VolumeClaim claim) =>
        _members.Any(member => member.Spec.Name == claim.Service && claim.Slot <= Math.Max(1, member.Spec.Replicas));

    private IEnumerable<string> FindObstacles(IReadOnlyList<VolumeClaim> claims)
    {
        foreach (StackVolume volume in Volumes.Where(static volume => volume.Node.Error.Length > 0))
        {
            yield return $"volume {volume.Name} is on node {volume.Node.NodeName}, but {volume.Node.Error}";
        }

        foreach (
            VolumeClaim claim in claims.Where(IsInUse).Where(IsNeeded).Where(claim => !_shares.Contains(claim.Volume))
        )
        {
            if (claim.Problem.Length > 0)
            {
                yield return claim.Problem;
            }
            else if (!Volumes.Any(volume => volume.Name == claim.Volume && volume.Node.NodeId == claim.NodeId))
            {
                yield return $"the data of volume {claim.Volume} is missing: 'cluster explain {claim.Service}' says what to do";
            }
        }
    }

    private IEnumerable<SkippedMount> FindSkipped(ServiceRecord service)
    {
        foreach (Mount mount in service.Spec.Container.Mounts)
        {
            if (KindOfSkipped(mount) is { } kind)
            {
                yield return new SkippedMount(service.Spec.Name, mount, kind);
            }
        }
    }

    private string? KindOfSkipped(Mount mount) =>
        mount switch
        {
            { Type: MountType.Bind } => "a bind mount",
            { Type: MountType.Cluster } => "a volume of a CSI driver",
            { Type: not MountType.Volume } => null,
            { Source.Length: 0 } => "an anonymous volume",
            _ when mount.Storage is not null || _shares.Contains(mount.Source) => "a network share or a device",
            _ when IsOfOneTask(mount.Source) => "a volume of a single task",
            _ => null,
        };

    private static bool IsOfOneTask(string source) =>
        source.Contains(".Task.ID", StringComparison.Ordinal)
        || source.Contains(".Task.Name", StringComparison.Ordinal);
}
