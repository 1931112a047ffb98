using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Model.Certificates;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Session;

/// <summary>The agent's first message in a session.</summary>
/// <param name="Digest">The digest of all its assignments. 0 if it has none, or wants all of them again.</param>
public sealed record SessionHello(NodeDescription Description, ulong Incarnation, ulong Version, UInt128 Digest);

/// <param name="HeartbeatPeriod">The agent sends a heartbeat this often, and closes the session after three periods
/// without any message.</param>
/// <param name="Identity">The node's desired identity. Null if the manager sent none.</param>
public sealed record SessionWelcome(
    string SessionId, TimeSpan HeartbeatPeriod, ulong Incarnation, ValueList<string> Managers, DesiredIdentity? Identity = null,
    int FeatureLevel = 0);

/// <summary>A message from the agent to the manager within a session.</summary>
public abstract record AgentMessage
{
    public sealed record Heartbeat : AgentMessage
    {
        public static readonly Heartbeat Instance = new();
    }

    /// <param name="Sequence">Counts up from 1 within a session.</param>
    public sealed record Statuses(ulong Sequence, IReadOnlyList<TaskStatusUpdate> Updates) : AgentMessage;

    /// <summary>
    /// Lists the agent's assignments, on request or when the digests differ after a change. The manager replies with
    /// the difference.
    /// </summary>
    public sealed record Inventory(IReadOnlyList<InventoryItem> Items) : AgentMessage;

    /// <summary>The state of the volumes for which the node has a duty. Asks for their leases, too.</summary>
    public sealed record VolumeReport(long Sequence, IReadOnlyList<Model.Volumes.VolumeStatus> Volumes) : AgentMessage;

    /// <summary>The load of the services that the manager has asked for.</summary>
    public sealed record Load(Model.Scaling.LoadReport Report) : AgentMessage;

    /// <summary>The node's current description and leave state.</summary>
    public sealed record NodeStatusUpdate(NodeDescription Description, LeaveState Leave) : AgentMessage;
}

public sealed record TaskStatusUpdate(TaskId TaskId, TaskStatus Status);

/// <param name="Digest">The digest that a manager sent with the item.</param>
public sealed record InventoryItem(AssignmentKey Key, UInt128 Digest);

/// <param name="State">The task state known to the managers. An agent that lost its own state never goes below
/// it.</param>
public sealed record ObservedTask(TaskId TaskId, TaskState State);

/// <summary>A message from the manager to the agent within a session.</summary>
public abstract record ManagerMessage
{
    /// <summary>
    /// A change of the assignment set. The new set is the agent's current set (or the empty set, if IsComplete) minus
    /// Removed plus Put, and must have this digest. One such message always follows the welcome, empty if nothing
    /// differs: it allows the agent to remove tasks that it does not know.
    /// </summary>
    public sealed record Assignments(
        ulong Incarnation, ulong Version, bool IsComplete, IReadOnlyList<PackedItem> Put, IReadOnlyList<AssignmentKey> Removed, UInt128 Digest)
        : ManagerMessage
    {
        /// <summary>The observed states of the tasks in Put.</summary>
        public IReadOnlyList<ObservedTask> Observed { get; init; } = [];
    }

    /// <summary>All status batches up to this one are committed.</summary>
    public sealed record StatusAcknowledgement(ulong Sequence) : ManagerMessage;

    /// <summary>The leader's answer to the report of this number.</summary>
    public sealed record VolumeAnswer(long Sequence, IReadOnlyList<Model.Volumes.VolumeAdvice> Advice) : ManagerMessage;

    /// <summary>The services whose load the agent reports from now on.</summary>
    public sealed record LoadWatch(IReadOnlyList<Model.Scaling.WatchedService> Services) : ManagerMessage;

    /// <summary>The paths about which the node is to report.</summary>
    public sealed record PathWatch(IReadOnlyList<Model.Volumes.WatchedPath> Paths) : ManagerMessage;

    public sealed record InventoryRequest : ManagerMessage
    {
        public static readonly InventoryRequest Instance = new();
    }

    /// <param name="HeartbeatPeriod">The new heartbeat period. Null if it is unchanged.</param>
    public sealed record HeartbeatAcknowledgement(TimeSpan? HeartbeatPeriod) : ManagerMessage
    {
        public static readonly HeartbeatAcknowledgement Instance = new(HeartbeatPeriod: null);

        /// <summary>The cluster's setting. It comes only without a period.</summary>
        public Model.Logs.LogRetention LogRetention { get; init; }
    }

    public sealed record ManagerList(ValueList<string> Addresses) : ManagerMessage;

    /// <summary>The node's new desired identity.</summary>
    public sealed record RoleChange(DesiredIdentity Identity) : ManagerMessage;

    /// <param name="Tail">The number of last lines to return for each task. Negative means all.</param>
    public sealed record LogRequest(string SubscriptionId, ValueList<TaskId> TaskIds, bool Follow, long Tail, DateTimeOffset? Since) : ManagerMessage
    {
        /// <summary>Managers never set an end time.</summary>
        public DateTimeOffset? Until { get; init; }
    }

    public sealed record LogClose(string SubscriptionId) : ManagerMessage;

    /// <summary>Requests a search of the node's logs.</summary>
    public sealed record LogSearchRequest(string ExecId, Api.V1.NodeLogQuery Query) : ManagerMessage;

    /// <summary>Requests a search of the node's access log.</summary>
    public sealed record RouteLogRequest(string ExecId, Api.V1.NodeRouteLogQuery Query) : ManagerMessage;

    /// <summary>Requests running a command in a task's container.</summary>
    public sealed record ExecRequest(string ExecId, TaskId TaskId, ExecPlan Plan) : ManagerMessage;

    /// <summary>Requests a part of an image for another node that lacks it.</summary>
    public sealed record ImageRequest(string ExecId, ImagePart Part, bool PullsFirst = false) : ManagerMessage;

    /// <summary>Asks for work on the files or snapshots of a volume. The request is a VolumeRequest message.</summary>
    public sealed record VolumeDataRequest(string ExecId, ReadOnlyMemory<byte> Request) : ManagerMessage;

    /// <summary>Requests the resource usage of the containers.</summary>
    public sealed record UsageRequest(string ExecId) : ManagerMessage;

    /// <summary>Requests a TCP connection to a port of a task.</summary>
    public sealed record ForwardRequest(string ExecId, TaskId TaskId, int Port, bool IsOnHost) : ManagerMessage;

    /// <summary>Requests the status of the node's proxy.</summary>
    public sealed record ProxyRequest(string ExecId) : ManagerMessage;

    /// <summary>Asks for figures, timelines or the kernel's rules.</summary>
    public sealed record Question(string ExecId, Api.V1.NodeQuestion Asked) : ManagerMessage;

    /// <summary>Requests a call to a CSI driver. It has secrets, and is never printed.</summary>
    public sealed record CsiRequest(string ExecId, Api.V1.CsiRequest Call) : ManagerMessage
    {
        public override string ToString() => nameof(CsiRequest);
    }

    public sealed record ExecClose(string ExecId) : ManagerMessage;
}
