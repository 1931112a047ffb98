using Cluster.Model.Addresses;

namespace Cluster.Model.Specs;

/// <summary>A standalone container: one that a user runs on a single machine, independently of any cluster.</summary>
public sealed record StandaloneSpec
{
    /// <summary>If empty in a request, a name is generated.</summary>
    public string Name { get; init; } = "";

    public required ContainerSpec Container { get; init; }

    /// <summary>
    /// The container is not scheduled. Its reservations are subtracted from the resources that the machine offers to
    /// the cluster.
    /// </summary>
    public ResourceRequirements Resources { get; init; } = new();

    public LogDriver? LogDriver { get; init; }

    public NetworkMode Network { get; init; }

    /// <summary>The networks to attach to, which a user created on the machine.</summary>
    public ValueList<NetworkAttachment> Networks { get; init; } = [];

    public BridgeConnection Bridge { get; init; }

    /// <summary>Whether a link may name a container that does not exist yet. It resolves once that exists.</summary>
    public bool AllowsMissingLinks { get; init; }

    /// <summary>Whether the container has left the bridge and joined no other network.</summary>
    public bool HasNoNetwork() => Bridge == BridgeConnection.Disconnected && Networks.IsEmpty;

    /// <summary>Static addresses to use instead of the next free ones.</summary>
    public ValueList<WantedAddress> Addresses { get; init; } = [];

    /// <summary>The container whose network namespace this one shares. Empty if it has its own.</summary>
    public string NetworkOf { get; init; } = "";

    /// <summary>The container whose PID namespace this one shares. Empty if it has its own.</summary>
    public string ProcessesOf { get; init; } = "";

    /// <summary>The domain behind the host name, as <c>hostname -f</c> shows it. Empty: none.</summary>
    public string DomainName { get; init; } = "";

    /// <summary>Whether the container shares the machine's UTS namespace: its host name and domain name.</summary>
    public bool HasHostUts { get; init; }

    /// <summary>Whether the container has a cgroup namespace also with cgroup v1. With v2 it always has one.</summary>
    public bool HasPrivateCgroups { get; init; }

    /// <summary>Further devices that the container may use, such as <c>c 188:* rwm</c>.</summary>
    public ValueList<string> DeviceRules { get; init; } = [];

    /// <summary>The container's aliases for other containers.</summary>
    public ValueList<LocalLink> Links { get; init; } = [];

    public ValueList<LocalPort> Ports { get; init; } = [];

    /// <summary>
    /// Further ports that the container listens on, such as <c>80/tcp</c>. Proxies look for them; exposing a port does
    /// not open it.
    /// </summary>
    public ValueList<string> ExposedPorts { get; init; } = [];

    /// <summary>Publishes each port that the spec or the image exposes on a free host port.</summary>
    public bool PublishesAll { get; init; }

    /// <summary>Other containers whose mounts this one also gets, such as <c>db</c> or <c>db:ro</c>.</summary>
    public ValueList<string> VolumesFrom { get; init; } = [];

    public LocalRestart Restart { get; init; }

    /// <summary>The maximum number of restarts with <see cref="LocalRestart.OnFailure"/>; 0 is unlimited.</summary>
    public int RestartAttempts { get; init; }

    /// <summary>Whether the container is removed as soon as it exits.</summary>
    public bool IsRemovedAtEnd { get; init; }

    /// <summary>Whether attached clients may write to stdin.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>Whether stdin closes when the first attached client ends its input.</summary>
    public bool IsInteractiveOnce { get; init; }

    /// <summary>
    /// Whether output goes to attached clients byte for byte. The container blocks while they do not read it.
    /// </summary>
    public bool IsAttached { get; init; }

    /// <summary>The texts of Docker's <c>Binds</c> as sent. Clients such as Ansible compare them later.</summary>
    public ValueList<string> SentBinds { get; init; } = [];

    /// <summary>The targets of the mounts that a client sent as Docker's <c>Mounts</c>.</summary>
    public ValueList<string> SentMountTargets { get; init; } = [];

    /// <summary>Docker's <c>Tmpfs</c> as sent, such as <c>/run:size=3M</c>.</summary>
    public ValueList<string> SentTmpfs { get; init; } = [];

    /// <summary>Docker's <c>PortBindings</c> as sent, such as <c>80/tcp 127.0.0.1 0</c>.</summary>
    public ValueList<string> SentPorts { get; init; } = [];

    /// <summary>How a client of Docker's API spelled other settings, for that API alone.</summary>
    public Labels SentNotes { get; init; } = Labels.Empty;

    /// <summary>
    /// Whether the container's streams go through pipes for attached clients instead of straight to its log.
    /// </summary>
    public bool HasPipes => IsInteractive || IsAttached || Container.Tty;
}

/// <summary>What has happened to a container that was created for the node's bridge.</summary>
public enum BridgeConnection
{
    /// <summary>Nothing, or it was created for another network.</summary>
    Unchanged,
    Disconnected,
    Reconnected,
}

/// <summary>A host port that is forwarded to a container.</summary>
/// <param name="Protocol">The protocol of both ports.</param>
/// <param name="TargetPort">The port in the container.</param>
/// <param name="PublishedPort">The host port. 0 in a request means a free one.</param>
/// <param name="Address">The host address. None means all addresses.</param>
public readonly record struct LocalPort(
    PortProtocol Protocol, int TargetPort, int PublishedPort, NetworkAddress Address)
{
    /// <summary>Each start takes a free port of this range as <see cref="PublishedPort"/>.</summary>
    public (int First, int Last)? Range { get; init; }
}

/// <summary>A container's static address on one of its networks.</summary>
public readonly record struct WantedAddress(string Network, NetworkAddress Address);

/// <summary>An alias for another container, on the networks that both containers share.</summary>
public readonly record struct LocalLink(string Container, string Alias);

/// <summary>
/// The restart policy of a standalone container that exited on its own. A container that the user stopped stays
/// stopped, except with <see cref="Always"/>.
/// </summary>
public enum LocalRestart
{
    Never,
    OnFailure,

    /// <summary>Also starts the container after a reboot, even if the user had stopped it.</summary>
    Always,
    UnlessStopped,
}
