using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Model.Certificates;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Sessions;

/// <summary>What the agent presents when it opens a session.</summary>
/// <param name="Digest">Of all that it holds; 0: it holds nothing, or wants everything again.</param>
public sealed record SessionHello(NodeDescription Description, ulong Incarnation, ulong Version, UInt128 Digest);

/// <param name="HeartbeatPeriod">The agent sends a heartbeat this often, and gives the session up after three without any message.</param>
/// <param name="Identity">What this node is to be; null: the manager does not say.</param>
public sealed record SessionWelcome(
    string SessionId, TimeSpan HeartbeatPeriod, ulong Incarnation, ValueList<string> Managers, WantedIdentity? Identity = null);

/// <summary>What the agent says within a session.</summary>
public abstract record AgentMessage
{
    public sealed record Heartbeat : AgentMessage
    {
        public static readonly Heartbeat Instance = new();
    }

    /// <param name="Sequence">Counts up from 1 within a session.</param>
    public sealed record Statuses(ulong Sequence, IReadOnlyList<TaskStatusUpdate> Updates) : AgentMessage;

    /// <summary>The answer to a request, or unasked when the digests differ after a change: the manager sends what differs.</summary>
    public sealed record Inventory(IReadOnlyList<InventoryItem> Items) : AgentMessage;

    /// <summary>What the node is now.</summary>
    public sealed record News(NodeDescription Description, Departure Departure) : AgentMessage;
}

public sealed record TaskStatusUpdate(TaskId TaskId, TaskStatus Status);

/// <param name="Digest">As a manager gave it.</param>
public sealed record InventoryItem(AssignmentKey Key, UInt128 Digest);

/// <param name="State">What the managers know of the task; an agent that lost its own state never goes below it.</param>
public sealed record ObservedTask(TaskId TaskId, TaskState State);

/// <summary>What a manager says within a session.</summary>
public abstract record ManagerMessage
{
    /// <summary>
    /// The new set is (complete: nothing, else what the agent holds) minus Removed plus Put, and has this digest. After the welcome
    /// there is always one, empty when nothing differs: it is what allows the agent to remove tasks that it does not know.
    /// </summary>
    public sealed record Assignments(
        ulong Incarnation, ulong Version, bool IsComplete, IReadOnlyList<PackedItem> Put, IReadOnlyList<AssignmentKey> Removed, UInt128 Digest)
        : ManagerMessage
    {
        /// <summary>Of the tasks in Put.</summary>
        public IReadOnlyList<ObservedTask> Observed { get; init; } = [];
    }

    /// <summary>The batches up to this one are committed.</summary>
    public sealed record StatusAcknowledgement(ulong Sequence) : ManagerMessage;

    public sealed record InventoryRequest : ManagerMessage
    {
        public static readonly InventoryRequest Instance = new();
    }

    /// <param name="HeartbeatPeriod">The agent keeps this one from now on; null: as before.</param>
    public sealed record HeartbeatAcknowledgement(TimeSpan? HeartbeatPeriod) : ManagerMessage
    {
        public static readonly HeartbeatAcknowledgement Instance = new(HeartbeatPeriod: null);
    }

    public sealed record ManagerList(ValueList<string> Addresses) : ManagerMessage;

    /// <summary>What this node is to be from now on.</summary>
    public sealed record RoleChange(WantedIdentity Identity) : ManagerMessage;

    /// <param name="Tail">Lines from the end for each task; negative: all.</param>
    public sealed record LogRequest(string SubscriptionId, ValueList<TaskId> TaskIds, bool Follow, long Tail, DateTimeOffset? Since) : ManagerMessage
    {
        /// <summary>Managers ask for no end.</summary>
        public DateTimeOffset? Until { get; init; }
    }

    public sealed record LogClose(string SubscriptionId) : ManagerMessage;

    /// <summary>Somebody wants this run in the container of a task.</summary>
    public sealed record ExecRequest(string ExecId, TaskId TaskId, ExecPlan Plan) : ManagerMessage;

    /// <summary>Another node lacks an image that this one has.</summary>
    public sealed record ImageRequest(string ExecId, ImagePart Part) : ManagerMessage;

    /// <summary>Somebody wants to know what containers use.</summary>
    public sealed record UsageRequest(string ExecId) : ManagerMessage;

    public sealed record ExecClose(string ExecId) : ManagerMessage;
}
