using Cluster.Model.Addresses;

namespace Cluster.Agent.Paths;

/// <summary>A data path, named by its other end.</summary>
/// <param name="Peer">The other node's address for overlay traffic.</param>
/// <param name="IsEncrypted">Whether this is the separate path of encrypted networks.</param>
public readonly record struct PathKey(NetworkAddress Peer, bool IsEncrypted);

public enum PathMessageKind
{
    Probe,

    /// <summary>The peer's kernel has sent a probe back.</summary>
    Echo,

    /// <summary>The peer's daemon lists its ready tasks.</summary>
    Report,
}

/// <summary>What nodes send each other on their data paths.</summary>
/// <param name="Kind">What the message is.</param>
/// <param name="Token">The prober's secret. Answers without it are ignored.</param>
/// <param name="Tick">The prober's time. A report has that of the last probe that arrived.</param>
/// <param name="Digest">Identifies a report. A probe has that of the report which its sender holds, or 0.</param>
/// <param name="FullSize">
/// The length of a full-size probe as an IP packet, or 0 in a small one. In a report, the most that its sender takes.
/// </param>
public readonly record struct PathMessage(PathMessageKind Kind, ulong Token, long Tick, ulong Digest, int FullSize)
{
    /// <summary>In a report, the <see cref="TagOf"/> each ready task, and the <see cref="PrimaryTagOf"/> each primary.</summary>
    public ValueList<uint> Tasks { get; init; }

    /// <summary>Shortens an id. If two tasks of a node share a tag, only the managers can withdraw one of them.</summary>
    public static uint TagOf(TaskId task)
    {
        ulong half = unchecked((ulong)task.Value ^ (ulong)(task.Value >> 64));
        return unchecked((uint)(half ^ (half >> 32)));
    }

    public static uint PrimaryTagOf(TaskId task) => ~TagOf(task);
}

/// <summary>Sends a message. Returns false if it has not left the node, which says nothing about the path.</summary>
public delegate bool PathSender(PathKey path, PathMessage message);

/// <summary>The largest IP packets of a node.</summary>
/// <param name="Physical">On its interface.</param>
/// <param name="Plain">Inside its networks.</param>
/// <param name="Encrypted">Inside its encrypted networks.</param>
public readonly record struct PathMtus(int Physical, int Plain, int Encrypted)
{
    public int Of(PathKey path) => path.IsEncrypted ? Encrypted : Plain;
}
