using System.Collections.Immutable;
using Cluster.Rpc.Server;

namespace Cluster.Node.Roles;

/// <summary>A role that runs in this daemon. Disposing it stops the role; containers keep running.</summary>
public interface INodeRole : IAsyncDisposable
{
    /// <summary>Completes when the role has ended, and faults if it failed.</summary>
    Task Completion { get; }
}

public interface IManagerRole : INodeRole
{
    /// <summary>The manager's server, which also answers on the daemon's local socket while the role runs.</summary>
    RpcServer Server { get; }

    /// <summary>Seals new log and snapshot data under another key, which must already be stored.</summary>
    void UseDataKey(ImmutableArray<byte> dataKey);

    /// <summary>
    /// Writes a snapshot of all committed state, so that the log before it, and the keys that seal that log, can be
    /// deleted.
    /// </summary>
    Task SaveSnapshotAsync(CancellationToken ct);

    /// <summary>
    /// Issues a short-lived certificate for this node from the manager's own state, for use after the node's has
    /// expired. Returns it followed by the chain to earlier roots, in DER.
    /// </summary>
    Task<Result<ImmutableArray<ImmutableArray<byte>>>> CertifyItselfAsync(CancellationToken ct);

    /// <summary>Returns whether any log or snapshot file is sealed under this key.</summary>
    bool NeedsDataKey(ImmutableArray<byte> dataKey);
}

public interface IAgentRole : INodeRole
{
    /// <summary>The host:port of the manager that serves the session. Null while there is none.</summary>
    string? ConnectedManager { get; }

    /// <summary>Why the last attempt to open a session failed; null if it succeeded.</summary>
    string? ConnectionError => null;

    /// <summary>The state of traffic encryption on this node.</summary>
    Model.Encryption.NodeEncryption Encryption => new();

    /// <summary>The cluster's health port, or 0.</summary>
    int HealthPort => 0;

    /// <summary>Whether this node is leaving, and a volume has yet to move away from it.</summary>
    bool IsMovingVolumes => false;

    /// <summary>Returns the tasks that may legitimately have resources on this machine.</summary>
    Task<IReadOnlyList<Model.Ids.TaskId>> ListOwnedAsync(CancellationToken ct);

    /// <summary>
    /// Compares the kernel's networks with the desired state, and repairs them. Returns one line for each difference.
    /// </summary>
    /// <exception cref="IOException">A difference could not be repaired.</exception>
    Task<IReadOnlyList<string>> VerifyNetworksAsync(CancellationToken ct);

    /// <summary>
    /// Has the cluster reschedule this machine's tasks. Returns when all have stopped here and a manager knows that the
    /// node has left.
    /// </summary>
    Task LeaveAsync(CancellationToken ct);
}
