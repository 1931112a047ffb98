using Cluster.Agent.Networking;
using Cluster.Model.Encryption;
using Cluster.Model.Validation;

namespace Cluster.Network.Encryption;

/// <summary>Builds this node's report on traffic encryption, and tells when it has news. Thread-safe.</summary>
internal sealed class EncryptionReporter(WireGuardKeys keys, TunnelContacts contacts)
{
    private const int MaxFailureLength = 200;

    private volatile Applied _applied = new(EncryptionStage.Off, [], Failure: null);
    private volatile bool _hadUnreachable;

    /// <summary>Raised on any thread when there is a change that the managers may be waiting for.</summary>
    public event Action? Changed;

    public NodeEncryption Read()
    {
        Applied applied = _applied;
        string? obstacle = WireGuardSupport.FindObstacle() ?? applied.Failure;
        ValueList<NodeId> unreachable = obstacle is null ? FindUnreachable(applied) : [];
        _hadUnreachable = !unreachable.IsEmpty;
        return new NodeEncryption
        {
            Stage = applied.Stage,
            Obstacle = obstacle ?? "",
            Unreachable = unreachable,
        };
    }

    /// <summary>Records that the table was applied.</summary>
    /// <param name="table">The managers' table.</param>
    /// <param name="failure">Why the tunnel is incomplete, or null.</param>
    public void Record(NetworkTable table, string? failure)
    {
        if (failure is not null)
            failure = TextRules.Printable(
                failure[..Math.Min(failure.Length, MaxFailureLength)].ReplaceLineEndings(" ")
            );
        Applied before = _applied;
        Applied after = new(table.Encryption, [.. TrafficPeers.In(table)], failure);
        _applied = after;
        bool hasOtherPeers = after.Stage == EncryptionStage.Accepting && before.Peers != after.Peers;
        if (before.Stage != after.Stage || before.Failure != after.Failure || hasOtherPeers)
            Changed?.Invoke();
    }

    /// <summary>Call it when a silent path has answered. Only the last one is worth a report of its own.</summary>
    public void Answered()
    {
        if (_hadUnreachable && FindUnreachable(_applied).IsEmpty)
            Changed?.Invoke();
    }

    private ValueList<NodeId> FindUnreachable(Applied applied)
    {
        if (keys.Current is not [var sender, ..])
            return [];

        // In this stage, the managers take an empty list as proof that no node will be cut off.
        bool needsProof = applied.Stage == EncryptionStage.Accepting;
        return contacts.FindUnreachable(sender.Public, applied.Peers, needsProof);
    }

    private sealed record Applied(EncryptionStage Stage, ValueList<NodeEndpoint> Peers, string? Failure);
}
