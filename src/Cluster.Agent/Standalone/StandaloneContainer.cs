using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Local;

/// <summary>A container that somebody runs on this machine. To runtime and networks it is a task, of which no manager knows.</summary>
/// <param name="Id">Of that task.</param>
/// <param name="Spec">With a name, and without ports that are still to be chosen.</param>
/// <param name="ImageDigest">What its image's name stood for at its creation: it stays with that.</param>
public sealed record LocalContainer(TaskId Id, LocalContainerSpec Spec, string ImageDigest, ClusterTime CreatedAt, LocalStatus Status)
{
    public string Name => Spec.Name;

    /// <summary>On each of its networks that only this machine has; it keeps them as long as it is there.</summary>
    public ValueList<AttachedAddress> Addresses { get; init; } = [];

    /// <summary>What it has of others; those may have gone since.</summary>
    public ValueList<Mount> SharedMounts { get; init; } = [];

    /// <summary>What it runs, with what is its image's of that; none where nobody has noted it.</summary>
    public ValueList<string> Process { get; init; } = [];

    /// <summary>Whose network it is on: its own, or that of another one.</summary>
    internal TaskId NetworkOwner => TaskId.TryParse(Spec.NetworkOf, out TaskId other) && !other.IsNone ? other : Id;

    /// <summary>Those of its networks that the managers have: no id of them is stored here.</summary>
    internal IEnumerable<NetworkAttachment> NetworksOfCluster => Spec.Networks.Where(static network => network.Id.IsNone);

    /// <summary>Where it is to be.</summary>
    internal LocalPlaces Places => new(Addresses, Spec.Networks);

    public NetworkRequest Network => new(
        Id, Spec.Network,
        Spec.Ports.Where(static port => port.Address.IsNone).Select(static port => new HostPort(port.Protocol, port.TargetPort, port.PublishedPort))
            .ToValueList(),
        Addresses)
    {
        BoundPorts = Spec.Ports.Where(static port => !port.Address.IsNone).ToValueList(),
        Nameservers = Spec.Container.Dns.Servers,
    };

    internal ContainerNeeds Needs => new(Id, [Image, .. MountedOf(MountType.Image)], [.. MountedOf(MountType.Volume)]);

    /// <summary>It runs, or is about to.</summary>
    internal bool IsAlive => Status.State is LocalState.Starting or LocalState.Running or LocalState.Restarting;

    /// <summary>What a restart of the daemon must not lose.</summary>
    internal LocalContainer Lasting => this with
    {
        Status = Status with
        {
            IsClear = false, IsStartedAgain = false, Attached = default, Health = Status.Health is { } health ? health with { Checks = [] } : null,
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
        Cgroup = Spec.Cgroup,
        SharedMounts = SharedMounts,
        LogDriver = Spec.LogDriver,
        Network = network,
        IsKept = true,
        HasPipes = Spec.HasPipes,
        IsInteractive = Spec.IsInteractive,
    };

    private string Image => $"{ImageReference.Parse(Spec.Container.Image).Value.FamiliarName}@{ImageDigest}";

    /// <summary>As with Docker, what other containers have takes the place of a volume without a name.</summary>
    internal static bool IsNameless(Mount mount) => mount is { Type: MountType.Volume, Source: "", Storage: null };

    /// <summary>People also write <c>/data/</c>.</summary>
    internal static string PlaceOf(Mount mount) => mount.Target.TrimEnd('/');

    private bool IsReplaced(Mount mount) => IsNameless(mount) && SharedMounts.Any(shared => PlaceOf(shared) == PlaceOf(mount));

    /// <summary>Those without a source are its own, and there when it is.</summary>
    private IEnumerable<string> MountedOf(MountType type) =>
        Spec.Container.Mounts.Concat(SharedMounts).Where(mount => mount.Type == type && mount.Source.Length > 0).Select(static mount => mount.Source);
}
