namespace Cluster.Model.Encryption;

/// <summary>What a node reports about <see cref="ClusterSpec.EncryptsTraffic"/>.</summary>
public sealed record NodeEncryption
{
    public const int MaxUnreachable = 16;

    /// <summary>The stage that the node has applied.</summary>
    public EncryptionStage Stage { get; init; }

    /// <summary>Why the node cannot use WireGuard, or empty if it can.</summary>
    public string Obstacle { get; init; } = "";

    /// <summary>
    /// The nodes that are not down and do not answer through WireGuard, sorted, and limited to the first
    /// <see cref="MaxUnreachable"/>.
    /// </summary>
    public ValueList<NodeId> Unreachable { get; init; } = [];

    /// <summary>
    /// The incarnation of the node's assignments if they tell it to send through WireGuard, else 0. It is set only when
    /// a session opens, and is never stored.
    /// </summary>
    public ulong EncryptingIncarnation { get; init; }
}
