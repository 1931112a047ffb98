using System.Net.Sockets;
using Cluster.Agent.Networking;
using Cluster.Agent.Routes;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.Standalone;
using Cluster.Agent.Volumes;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Hosting;

public sealed record AgentHostOptions
{
    public required ClusterId ClusterId { get; init; }

    public required NodeId NodeId { get; init; }

    /// <summary>The path of the state file. Its directory must exist.</summary>
    public required string StatePath { get; init; }

    public required IContainerRuntime Runtime { get; init; }

    /// <summary>The images that other nodes may pull from this one. Null if there are none.</summary>
    public IImageStore? Images { get; init; }

    /// <summary>Null if this node neither copies nor moves volumes.</summary>
    public VolumeRuntime? Volumes { get; init; }

    /// <summary>Null if this node's replicated volumes are fenced whenever no leader responds.</summary>
    public Agent.Volumes.Promises.IPeerDatagrams? PeerDatagrams { get; init; }

    /// <summary>The node's CSI drivers and cluster volumes. Null if it can have none.</summary>
    public Csi.CsiNode? Csi { get; init; }

    public required INetworkDriver Networks { get; init; }

    /// <summary>
    /// The standalone containers, whose metrics are reported together with those of tasks. Null if there are none.
    /// </summary>
    public StandaloneContainers? Others { get; init; }

    /// <summary>Null if this node cannot serve routes.</summary>
    public IRouteProxy? Proxy { get; init; }

    /// <summary>
    /// Gets <see cref="Tasks.AgentCore.ReadyTasks"/> and the primaries before the managers do, to tell other nodes. Must not block.
    /// </summary>
    public Action<IReadOnlyList<TaskId>, IReadOnlyList<TaskId>>? UseReadyTasks { get; init; }

    /// <summary>Creates a TCP socket in the network namespace of a task, for <c>cluster forward</c>.</summary>
    public Func<TaskId, Task<Socket>>? OpenSocketAsync { get; init; }

    /// <summary>Records figures and timelines, and answers questions about them. Null if the node does not.</summary>
    public Insight.NodeInsight? Insight { get; init; }

    /// <summary>Null if this node neither retains nor searches logs.</summary>
    public Logs.ILogStore? Logs { get; init; }

    public required IDispatcherClient Dispatcher { get; init; }

    /// <summary>Serves the files and snapshots of volumes to users and other nodes. Null if there are none.</summary>
    public Agent.Volumes.VolumeRequests? VolumeRequests { get; init; }

    /// <summary>Gets the paths about which the node's inventory is to report.</summary>
    public Action<IReadOnlyList<Model.Volumes.WatchedPath>>? WatchPaths { get; init; }

    /// <summary>Returns the node description, and is polled periodically. See <see cref="NodeDescriber"/>.</summary>
    public required Func<CancellationToken, Task<NodeDescription>> DescribeAsync { get; init; }

    /// <summary>
    /// Called when contents of secrets or configs have become garbage that is still readable in memory. Must not block.
    /// </summary>
    public Action? FilesDropped { get; init; }

    /// <summary>
    /// The maximum number of concurrent container starts; the limit for preparations is derived from it.
    /// </summary>
    public int ParallelStarts { get; init; } = 2 * Environment.ProcessorCount;

    /// <summary>How often <see cref="DescribeAsync"/> is polled. Changes are reported to the managers.</summary>
    public TimeSpan DescribePeriod { get; init; } = TimeSpan.FromSeconds(10);

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    public required ILogger Logger { get; init; }
}
