using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Volumes;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Standalone;

public sealed record StandaloneOptions
{
    /// <summary>The directory for the containers' records. It must survive a reboot.</summary>
    public required string StateDirectory { get; init; }

    /// <summary>A file that disappears on reboot, so that a reboot can be detected.</summary>
    public required string BootMark { get; init; }

    /// <summary>The directory that holds each volume under its name. It is shown to users.</summary>
    public required string VolumeDirectory { get; init; }

    public required ILocalRuntime Runtime { get; init; }

    public required IImageStore Images { get; init; }

    public required IVolumeStore Volumes { get; init; }

    public required ILocalNetworkDriver Networks { get; init; }

    /// <summary>Gives the subnet of the node's bridge, or none.</summary>
    public Func<Model.Addresses.Subnet> BridgeSubnet { get; init; } = static () => default;

    public required IIdSource Ids { get; init; }

    public required TimeProvider TimeProvider { get; init; }

    public required ILogger<StandaloneContainers> Logger { get; init; }
}
