using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Local;

public sealed record LocalContainerOptions
{
    /// <summary>Where they are stored: survives a restart of the machine.</summary>
    public required string StateDirectory { get; init; }

    /// <summary>A file that goes with a restart of the machine, so that one is noticed.</summary>
    public required string BootMark { get; init; }

    /// <summary>Where volumes are, each under its name: people are told of it.</summary>
    public required string VolumeDirectory { get; init; }

    public required ILocalRuntime Runtime { get; init; }

    public required IImageStore Images { get; init; }

    public required ILocalNetworkPlane Networks { get; init; }

    public required IIdSource Ids { get; init; }

    public required TimeProvider TimeProvider { get; init; }

    public required ILogger<LocalContainers> Logger { get; init; }
}
