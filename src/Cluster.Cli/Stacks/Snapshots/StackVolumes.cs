using Cluster.Api.V1;
using Cluster.Client.Stacks;
using Cluster.Client.Volumes;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Grpc.Core;
using Mount = Cluster.Model.Specs.Mount;
using MountType = Cluster.Model.States.MountType;
using ServiceVolumeNames = Cluster.Model.Volumes.ServiceVolumeNames;

namespace Cluster.Cli.Stacks.Snapshots;

/// <summary>
/// The local volumes that the services of a stack mount, whether they run or not, with the nodes that have the live
/// data. A volume that no task has created yet is left out.
/// </summary>
internal sealed class StackVolumes
{
    private const int MaxSnapshotsAtOnce = 16;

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
        IReadOnlyList<VolumeNode> nodes,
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
                .SelectMany(static node => node.Found.Volumes)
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
    public IReadOnlyList<VolumeNode> Nodes { get; }

    /// <summary>Sorted by name and node.</summary>
    public IReadOnlyList<StackVolume> Volumes { get; }

    public IReadOnlyList<SkippedMount> Skipped { get; }

    /// <summary>A sentence for each volume whose data is unavailable now.</summary>
    public IReadOnlyList<string> Obstacles { get; }

    /// <summary>Refuses a stack whose volumes may be restored in part.</summary>
    public static async Task<StackVolumes> FindAsync(DaemonConnection daemon, string stack, CancellationToken ct) =>
        (await daemon.GetStackAsync(stack, ct)).DataRollback is null
            ? await FindAsync(daemon, stack, planned: [], ct)
            : throw new CliException(Model.StackSnapshots.DataRollback.Describe(stack));

    /// <summary>Also finds the existing volumes of services that are about to be deployed to the stack.</summary>
    public static async Task<StackVolumes> FindAsync(
        DaemonConnection daemon,
        string stack,
        IEnumerable<Model.Specs.ServiceSpec> planned,
        CancellationToken ct
    )
    {
        List<VolumeNode> nodes = await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest(), ct);
        if (nodes is [{ IsInCluster: false }])
        {
            throw new CliException("no manager lists the volumes of the nodes");
        }

        ServiceRecord[] services =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel()),
            .. planned.Select(static spec => new ServiceRecord
            {
                Id = default,
                Spec = spec,
                Template = default,
            }),
        ];
        List<VolumeClaim> claims = [];
        foreach (
            string member in services
                .Where(service => IsMember(stack, service))
                .Select(static service => service.Spec.Name)
                .Distinct()
        )
        {
            ListVolumeClaimsRequest request = new() { Service = member };
            ListVolumeClaimsResponse response = await daemon.CallAsync(() =>
                daemon.Control.ListVolumeClaimsAsync(request, daemon.Soon(ct))
            );
            claims.AddRange(response.Claims);
        }

        // An identity with a scope is not told the storage of volumes.
        IEnumerable<string> shares = (await daemon.ListNodesAsync(ct)).SelectMany(static node =>
            node.ToModel().Description.SharedVolumes
        );
        return new StackVolumes(stack, services, nodes, claims, shares);
    }

    /// <summary>
    /// Takes a snapshot of each volume, or of none. They are taken concurrently, but not at the same instant.
    /// </summary>
    /// <param name="volumes">Some or all of <see cref="Volumes"/>.</param>
    /// <param name="snapshot">A name that none of them has yet.</param>
    /// <param name="ct">Cancels the work; the snapshots are removed then too.</param>
    public static async Task TakeAsync(IReadOnlyList<StackVolume> volumes, string snapshot, CancellationToken ct)
    {
        if (volumes.FirstOrDefault(volume => volume.Find(snapshot) is not null) is { } taken)
        {
            throw new CliException($"{taken} already has a snapshot {snapshot}");
        }

        try
        {
            // One failure does not cancel the other calls: a node could complete its snapshot after the removal.
            ParallelOptions options = new() { MaxDegreeOfParallelism = MaxSnapshotsAtOnce, CancellationToken = ct };
            await Parallel.ForEachAsync(volumes, options, (volume, _) => TakeOneAsync(volume, snapshot, ct));
        }
        catch
        {
            await RemoveAsync(volumes, snapshot);
            throw;
        }
    }

    /// <summary>Removes the snapshot from each volume that has it, and only warns where that fails.</summary>
    public static async Task RemoveAsync(IEnumerable<StackVolume> volumes, string snapshot)
    {
        foreach (StackVolume volume in volumes)
        {
            try
            {
                await volume.RemoveAsync(snapshot, CancellationToken.None);
            }
            catch (Exception e) when (e is CliException or RpcException)
            {
                await volume.Node.Daemon.WarnAsync($"snapshot {snapshot} of {volume} was not removed: {ReasonOf(e)}");
            }
        }
    }

    public static string ReasonOf(Exception e) => e is RpcException failure ? RpcErrorText.Of(failure) : e.Message;

    /// <exception cref="CliException">There are <see cref="Obstacles"/>.</exception>
    public void RequireAvailable()
    {
        if (Obstacles.Count > 0)
        {
            throw new CliException(string.Join("; ", Obstacles));
        }
    }

    private static async ValueTask TakeOneAsync(StackVolume volume, string snapshot, CancellationToken ct)
    {
        try
        {
            await volume.TakeAsync(snapshot, ct);
        }
        catch (Exception e) when (e is CliException or RpcException && !ct.IsCancellationRequested)
        {
            throw new CliException($"the snapshot of {volume} failed: {ReasonOf(e)}");
        }
    }

    private static bool IsMember(string stack, ServiceRecord service) =>
        !service.Removing && service.Spec.Labels.Get(StackRecord.Label) == stack;

    private static string[] ServicesOf(ServiceVolumeNames names, string volume) =>
        names.ServicesOf(volume).Split(',', StringSplitOptions.RemoveEmptyEntries);

    private IEnumerable<StackVolume> FindOn(VolumeNode node, IReadOnlyList<VolumeClaim> claims)
    {
        foreach (string name in node.Found.Volumes.Select(static volume => volume.Name).Except(_shares))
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
    private bool IsLive(VolumeNode node, string volume, string[] services, IReadOnlyList<VolumeClaim> claims)
    {
        if (_members.Any(member => member.Spec.Mode.IsGlobal() && services.Contains(member.Spec.Name)))
        {
            return true;
        }

        string[] claimed =
        [
            .. claims.Where(claim => claim.Volume == volume && IsInUse(claim)).Select(static claim => claim.NodeId),
        ];
        return claimed.Length == 0 || claimed.Contains(node.Found.NodeId);
    }

    /// <summary>Claims outlive their service and its mounts.</summary>
    private bool IsInUse(VolumeClaim claim) =>
        claim.NodeId.Length > 0 && ServicesOf(_mounted, claim.Volume).Contains(claim.Service);

    /// <summary>A stopped service needs its data, but a slot that was scaled away does not.</summary>
    private bool IsNeeded(VolumeClaim claim) =>
        _members.Any(member => member.Spec.Name == claim.Service && claim.Slot <= Math.Max(1, member.Spec.Replicas));

    private IEnumerable<string> FindObstacles(IReadOnlyList<VolumeClaim> claims)
    {
        foreach (StackVolume volume in Volumes.Where(static volume => volume.Node.Found.Error.Length > 0))
        {
            yield return $"volume {volume.Name} is on node {volume.Node.Name}, but {volume.Node.Found.Error}";
        }

        foreach (
            VolumeClaim claim in claims.Where(IsInUse).Where(IsNeeded).Where(claim => !_shares.Contains(claim.Volume))
        )
        {
            if (claim.Problem.Length > 0)
            {
                yield return claim.Problem;
            }
            else if (!Volumes.Any(volume => volume.Name == claim.Volume && volume.Node.Found.NodeId == claim.NodeId))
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
