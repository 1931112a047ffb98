using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.Volumes;

namespace Cluster.Agent.Tasks;

/// <summary>
/// An input to <see cref="AgentCore"/>. Session events carry the session's number; those of an ended session are
/// ignored.
/// </summary>
public abstract record AgentEvent
{
    /// <summary>Sent once after startup, with all tasks found on this machine. No operation starts before it.</summary>
    public sealed record MachineListed(IReadOnlyList<RuntimeTask> Tasks) : AgentEvent;

    /// <param name="Session">Greater than every earlier session number.</param>
    public sealed record SessionOpened(long Session, SessionWelcome Welcome) : AgentEvent;

    public sealed record SessionClosed(long Session) : AgentEvent;

    /// <summary>
    /// A message from the manager, except log, exec, image and usage requests, which do not concern the state machine.
    /// </summary>
    public sealed record Received(long Session, ManagerMessage Message) : AgentEvent;

    public sealed record OperationEnded(TaskId TaskId, long OperationId, OperationOutcome Outcome) : AgentEvent;

    /// <param name="Error">Null on success.</param>
    /// <param name="Listing">What the node has afterwards. Null if the host could not look, which is an error.</param>
    public sealed record VolumeOperationEnded(VolumeId VolumeId, string? Error, VolumeListing? Listing) : AgentEvent;

    /// <summary>A datagram that claims to come from another node of a replicated volume.</summary>
    public sealed record DatagramReceived(byte[] Payload) : AgentEvent;

    /// <summary>How many bytes a fetch has received, and expects.</summary>
    public sealed record VolumeProgressed(VolumeId VolumeId, long Done, long Total) : AgentEvent;

    /// <param name="Error">Null on success.</param>
    public sealed record NetworksReconciled(string? Error) : AgentEvent;

    /// <summary>A caller wants the node's networks verified, so they are reconciled again.</summary>
    public sealed record NetworksDoubted : AgentEvent
    {
        public static readonly NetworksDoubted Instance = new();
    }

    /// <summary>
    /// The machine shuts down: tasks with replicated volumes stop for a final sync. Results in one
    /// <see cref="AgentEffect.FinalSyncEnded"/>. Such tasks start again only under a new <see cref="AgentCore"/>.
    /// </summary>
    public sealed record MachineStopping : AgentEvent
    {
        /// <summary>The volumes of standalone containers, which the agent does not stop.</summary>
        public ValueList<string> StandaloneVolumes { get; init; } = [];
    }

    /// <summary>A timer tick, sent at <see cref="AgentCore.NextWake"/> or later.</summary>
    public sealed record TimeElapsed : AgentEvent
    {
        public static readonly TimeElapsed Instance = new();
    }
}
