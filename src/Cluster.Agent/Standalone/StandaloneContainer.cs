using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Agent.Standalone;

/// <summary>
/// A container that a user runs directly on this machine. The runtime and the network driver treat it as a task, but no
/// manager knows it.
/// </summary>
/// <param name="Id">The id of that task.</param>
/// <param name="Spec">The spec, with the name and all published ports filled in.</param>
/// <param name="ImageDigest">The digest that the image name resolved to at creation. It never changes.</param>
public sealed record StandaloneContainer(TaskId Id, StandaloneSpec Spec, string ImageDigest, ClusterTime CreatedAt, LocalStatus Status)
{
    public string Name => Spec.Name;

    /// <summary>It shows a task of the cluster (<see cref="LocalTaskContainers"/>), and is never stored.</summary>
    public bool IsTask { get; init; }

    /// <summary>Its name on networks. The short id stands in for a name that is too long for DNS.</summary>
    internal string NameOnNetworks => StandaloneSpecValidator.IsLongName(Name) ? Id.ShortText : Name;

    /// <summary>The container's address on each of its local networks. It keeps them until it is removed.</summary>
    public ValueList<AttachedAddress> Addresses { get; init; } = [];

    /// <summary>
    /// The mounts taken from other containers, which may no longer exist, and the container's anonymous volumes under
    /// their generated names.
    /// </summary>
    public ValueList<Mount> SharedMounts { get; init; } = [];

    /// <summary>
    /// The container's command, including the parts that come from its image. Empty if it was not recorded.
    /// </summary>
    public ValueList<string> Process { get; init; } = [];

    /// <summary>The container whose network this one uses: itself or another.</summary>
    internal TaskId NetworkOwner => TaskId.TryParse(Spec.NetworkOf, out TaskId other) && !other.IsNone ? other : Id;

    /// <summary>The container's cluster networks. Their ids are not stored here.</summary>
    internal IEnumerable<NetworkAttachment> NetworksOfCluster => Spec.Networks.Where(static network => network.Id.IsNone);

    /// <summary>The container's desired networks and addresses.</summary>
    internal LocalPlaces Places => new(Addresses, Spec.Networks);

    public NetworkRequest Network => Spec.HasNoNetwork() ? new(Id, NetworkMode.None, [], []) : OwnNetwork;

    private NetworkRequest OwnNetwork => new(
        Id, Spec.Network,
        Spec.Ports.Where(static port => port.Address.IsNone).Select(static port => new HostPort(port.Protocol, port.TargetPort, port.PublishedPort))
            .ToValueList(),
        Addresses)
    {
        BoundPorts = Spec.Ports.Where(static port => !port.Address.IsNone).ToValueList(),
        Nameservers = Spec.Container.Dns.Servers,
        IsFirewalled = Spec.Container.Labels.Get(ContainerPlan.FirewalledLabel) is not null,
    };

    internal ContainerNeeds Needs => new(Id, [Image, .. MountedOf(MountType.Image)], [.. MountedOf(MountType.Volume)]);

    /// <summary>The container is running or about to run.</summary>
    internal bool IsAlive => Status.State is LocalState.Starting or LocalState.Running or LocalState.Restarting;

    /// <summary>The part of the state that must survive a restart of the daemon.</summary>
    internal StandaloneContainer Lasting => this with
    {
        Status = Status with
        {
            IsClear = false, IsStartedAgain = false, Attached = default, Health = Status.Health is { } health ? health with { Checks = [] } : null,
            IsKilled = false,
        },
    };

    public StopOptions Stopping => StopOptions.Of(Spec.Container);

    public ContainerPlan PlanIn(NetworkSandbox network) => new()
    {
        TaskId = Id,
        ServiceId = default,
        TaskName = Name,
        Container = Spec.Container with { Image = Image, Mounts = [.. Spec.Container.Mounts.Where(mount => !IsReplaced(mount))] },
        Resources = Spec.Resources,
        ProcessesOf = TaskId.TryParse(Spec.ProcessesOf, out TaskId other) ? other : default,
        DomainName = Spec.DomainName,
        HasHostUts = Spec.HasHostUts,
        HasPrivateCgroups = Spec.HasPrivateCgroups,
        DeviceRules = Spec.DeviceRules,
        SharedMounts = SharedMounts,
        LogDriver = Spec.LogDriver,
        Network = network,
        IsKept = true,
        HasPipes = Spec.HasPipes,
        IsInteractive = Spec.IsInteractive,
    };

    private string Image => $"{ImageReference.Parse(Spec.Container.Image).Value.FamiliarName}@{ImageDigest}";

    /// <summary>
    /// Whether <see cref="AnonymousVolumes"/> are removed with the container, as requested at removal or at creation.
    /// </summary>
    internal bool RemovesVolumes => Status.RemovesVolumes || Spec.IsRemovedAtEnd;

    internal IEnumerable<string> AnonymousVolumes =>
        SharedMounts.Where(static mount => AnonymousVolume.Is(mount.VolumeLabels)).Select(static mount => mount.Source);

    /// <summary>Returns the container with these newly named volumes.</summary>
    internal StandaloneContainer WithNamed(ValueList<Mount> volumes) => volumes.IsEmpty ? this : this with
    {
        SharedMounts = [.. SharedMounts.Where(mount => volumes.All(named => PlaceOf(named) != PlaceOf(mount))), .. volumes],
    };

    /// <summary>As in Docker, a mount from another container replaces an anonymous volume.</summary>
    internal static bool IsNameless(Mount mount) => mount is { Type: MountType.Volume, Source: "", Storage: null };

    /// <summary>Users may also write <c>/data/</c>.</summary>
    internal static string PlaceOf(Mount mount) => mount.Target.TrimEnd('/');

    private bool IsReplaced(Mount mount) => IsNameless(mount) && SharedMounts.Any(shared => PlaceOf(shared) == PlaceOf(mount));

    /// <summary>
    /// Mounts without a source are skipped: they belong to the container and exist as long as it does.
    /// </summary>
    private IEnumerable<string> MountedOf(MountType type) =>
        Spec.Container.Mounts.Concat(SharedMounts).Where(mount => mount.Type == type && mount.Source.Length > 0).Select(static mount => mount.Source);
}
