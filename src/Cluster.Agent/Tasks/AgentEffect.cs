using Cluster.Agent.Networking;
using Cluster.Agent.Session;
using Cluster.Agent.Volumes;

namespace Cluster.Agent.Tasks;

/// <summary>
/// An action that <see cref="AgentCore"/> asks its host to perform. Effects are performed in order, and none blocks the
/// next.
/// </summary>
public abstract record AgentEffect
{
    /// <summary>
    /// Results in exactly one <see cref="AgentEvent.OperationEnded"/> with the same id, unless the host stops.
    /// </summary>
    public sealed record StartOperation(TaskId TaskId, long OperationId, TaskOperation Operation) : AgentEffect;

    /// <summary>Requests cancellation. The operation still ends with its event, cancelled or not.</summary>
    public sealed record CancelOperation(TaskId TaskId, long OperationId) : AgentEffect;

    /// <summary>Ends with <see cref="AgentEvent.NetworksReconciled"/>. No task is prepared or removed meanwhile.</summary>
    public sealed record ReconcileNetworks(IReadOnlyList<NetworkRequest> Wanted) : AgentEffect;

    /// <summary>
    /// Applies a network table, retrying until it succeeds; only the newest table counts. Preparing or reconciling
    /// tasks with addresses waits until all earlier tables have been tried.
    /// </summary>
    public sealed record ApplyNetworks(NetworkTable Table) : AgentEffect;

    /// <summary>Gives the node's proxy all of its secrets.</summary>
    public sealed record ApplySiteSecrets(IReadOnlyList<SecretContent> Secrets) : AgentEffect;

    /// <summary>
    /// Contents of secrets or configs are no longer needed, and their remains in freed memory must be erased.
    /// </summary>
    public sealed record ForgetSecrets : AgentEffect
    {
        public static readonly ForgetSecrets Instance = new();
    }

    /// <summary>
    /// Results in exactly one <see cref="AgentEvent.VolumeOperationEnded"/>. A volume has one at a time.
    /// </summary>
    public sealed record StartVolumeOperation(VolumeId VolumeId, VolumeOperation Operation) : AgentEffect;

    /// <summary>Takes the snapshots of several volumes at one instant. Each operation has its own end, and cannot be cancelled.</summary>
    public sealed record StartVolumeRound(ValueList<StartVolumeOperation> Takes) : AgentEffect;

    public sealed record CancelVolumeOperation(VolumeId VolumeId) : AgentEffect;

    /// <summary>Replaces the tasks that the watchdog knows. Later effects wait until it does.</summary>
    public sealed record GuardTasks(IReadOnlyList<GuardedTask> Tasks) : AgentEffect;

    /// <summary>Starts or stops the events <see cref="AgentEvent.DatagramReceived"/>.</summary>
    public sealed record ListenToPeers(bool IsOn) : AgentEffect;

    /// <summary>A lease that the promises of this round extend counts from now, as if a report were sent.</summary>
    public sealed record BeginPromiseRound(long Round) : AgentEffect;

    public sealed record SendDatagram(Volumes.Promises.PeerDatagram Datagram) : AgentEffect;

    /// <summary>The shutdown may continue. Has a result for each replicated volume whose primary is this node.</summary>
    public sealed record FinalSyncEnded(IReadOnlyList<FinalSyncResult> Results) : AgentEffect;

    /// <summary>Logs a decision that the node has made alone, because the managers may not hear of it for long.</summary>
    /// <param name="Decision">A clause that follows the task's id.</param>
    public sealed record LogDecision(TaskId TaskId, string Decision) : AgentEffect;

    public sealed record Send(long Session, AgentMessage Message) : AgentEffect;

    /// <summary>Closes an unusable session and opens a new one, with a different manager if there is one.</summary>
    public sealed record CloseSession(long Session, string Reason) : AgentEffect;
}
