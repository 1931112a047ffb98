using System.Net;
using Cluster.Control.Allocation;
using Cluster.Control.Certificates;
using Cluster.Model.Addresses;
using Cluster.Model.Validation;

namespace Cluster.Control.Supervision;

/// <summary>What the managers learn of a node, as changes of its row. Nothing is written when the row says it already.</summary>
public static class NodeStatusUpdates
{
    /// <summary>Longest description that is taken in, in characters of all its texts.</summary>
    public const int MaxDescription = 32 * 1024;

    /// <summary>Two are in use; one more leaves room for other ways to change them.</summary>
    private const int MaxTunnelKeys = 3;

    /// <summary>IPv4 addresses from 224.0.0.0 on are of groups, or nobody's.</summary>
    private const byte FirstGroup = 224;

    /// <summary>
    /// The node has a session: it is ready, and is what it says it is. Its name is not its own to say. Refused for a node that was removed.
    /// </summary>
    public static Result<NodeRecord> MarkReady(WorkingTransaction transaction, NodeId id, NodeDescription description, string address)
    {
        if (transaction.GetNode(id) is not { } node) return NodeAdmission.Removed(id);
        Refusal? unfit = Check(description, address) ?? CheckKeys(transaction, node, description) ?? CheckDataPath(transaction, node, description);
        if (unfit is not null) return unfit;
        NodeStatus status = node.Status.State == NodeState.Ready
            ? node.Status with { Address = address }
            : new NodeStatus { State = NodeState.Ready, Address = address, Since = transaction.Now, ClockSkew = node.Status.ClockSkew };
        ValueList<ContainerAttachment> attachments = ContainerAddresses.Allocate(transaction, node, description.Attachments);
        NodeRecord after = node with { Description = description with { Attachments = attachments }, Status = status };
        if (after != node) transaction.Put(after);
        return transaction.GetNode(id)!;
    }

    /// <summary>The node was not heard of. Whether something was written.</summary>
    public static bool MarkDown(WorkingTransaction transaction, NodeId id, string reason)
    {
        if (transaction.GetNode(id) is not { } node || node.Status.State == NodeState.Down) return false;
        transaction.Put(node with { Status = node.Status with { State = NodeState.Down, Message = reason, Since = transaction.Now } });
        return true;
    }

    /// <summary>The node is about to leave: its tasks go elsewhere, and none come.</summary>
    public static Result<NodeRecord> Drain(WorkingTransaction transaction, NodeId id)
    {
        if (transaction.GetNode(id) is not { } node) return NodeAdmission.Removed(id);
        NodeSpec drained = node.Spec with { Availability = NodeAvailability.Drain };
        if (node.Spec != drained) transaction.Put(node with { Spec = drained });
        return transaction.GetNode(id)!;
    }

    /// <summary>The node has said that nothing of the cluster runs there any more: nobody waits for it, and its name is free.</summary>
    public static Result<NodeRecord> MarkLeft(WorkingTransaction transaction, NodeId id)
    {
        if (transaction.GetNode(id) is not { } node) return NodeAdmission.Removed(id);
        NodeStatus left = node.Status with { State = NodeState.Down, Message = "left the cluster", HasLeft = true };
        if (node.Status != left)
            transaction.Put(ContainerAddresses.Release(transaction, node) with { Status = left with { Since = transaction.Now } });
        return transaction.GetNode(id)!;
    }

    public static void SetClockSkew(WorkingTransaction transaction, NodeId id, TimeSpan skew)
    {
        if (transaction.GetNode(id) is { } node && node.Status.ClockSkew != skew)
            transaction.Put(node with { Status = node.Status with { ClockSkew = skew } });
    }

    /// <summary>How other nodes reach it counts from its first session on, where that is compared with what they say.</summary>
    internal static NodeDescription BeforeFirstSession(NodeDescription description) =>
        description with { TunnelKeys = [], DataPathAddress = default, Attachments = [] };

    /// <summary>A node says of itself what it likes, before it is in and after.</summary>
    internal static Refusal? Check(NodeDescription description, string address)
    {
        IEnumerable<string> texts =
        [
            address, description.Hostname, description.Os, description.Architecture, description.EngineVersion,
            .. description.EngineLabels.Items.SelectMany(static label => (string[])[label.Key, label.Value]),
            .. description.Images, .. description.Volumes, .. description.Grants,
            .. description.Generic.SelectMany(static one => one.Names.Prepend(one.Kind)),
        ];
        long length = 10 * description.Generic.Count + 5 * (description.TcpPorts.Count + description.UdpPorts.Count);
        foreach (string text in texts) length += text.Length + 1;
        if (length > MaxDescription) return Refusal.Invalid($"the node's description is too long ({length} characters, {MaxDescription} at most)");
        if (texts.Any(TextRules.IsObeyedByTerminals))
            return Refusal.Invalid(
                "the node's description has control characters, which terminals would obey: look at its labels, or join with another --name");
        Subnet bridge = description.BridgeSubnet;
        if (!bridge.IsNone && (!bridge.First.IsV4 || bridge.PrefixLength < NodeDescription.ShortestBridgePrefix))
            return Refusal.Invalid(
                $"the node's description has the bridge subnet {bridge}: allowed are those of IPv4 from /{NodeDescription.ShortestBridgePrefix} on");
        Resources resources = description.Resources;
        return resources.NanoCpus < 0 || resources.MemoryBytes < 0
            ? Refusal.Invalid("the node's description has negative resources")
            : GenericResourceValidator.Validate(description.Generic) ?? ContainerAttachmentValidator.Validate(description.Attachments);
    }

    /// <summary>All nodes take packets of networks from this address: it must not be one that others send from.</summary>
    private static Refusal? CheckDataPath(WorkingTransaction transaction, NodeRecord node, NodeDescription description)
    {
        NetworkAddress address = description.DataPathAddress;
        if (address.IsNone || address == node.Description.DataPathAddress) return null;
        IPAddress ip = address.ToIPAddress();
        if (!address.IsV4 || IPAddress.IsLoopback(ip) || ip.GetAddressBytes()[0] is 0 or >= FirstGroup)
            return Refusal.Invalid($"the node's data path address {address} is not one that other nodes can reach: give an IPv4 address of a device");
        return transaction.Nodes.FirstOrDefault(
            other => other.Id != node.Id && other.Status.State == NodeState.Ready && other.DataPathAddress == address) is { } owner
            ? Refusal.Invalid($"the node's data path address {address} is node {owner.Id}'s")
            : null;
    }

    /// <summary>With another node's key it could not read what is for that node, but take it away.</summary>
    private static Refusal? CheckKeys(WorkingTransaction transaction, NodeRecord node, NodeDescription description)
    {
        ValueList<TunnelKey> keys = description.TunnelKeys;
        if (keys == node.Description.TunnelKeys) return null;
        if (keys.Count > MaxTunnelKeys || keys.Any(key => key.Port is <= 0 or > ushort.MaxValue))
            return Refusal.Invalid($"the node's description has more than {MaxTunnelKeys} keys of encrypted networks, or one without a port");
        HashSet<(UInt128, UInt128)> said = [.. keys.Select(key => (key.High, key.Low))];
        return transaction.Nodes.FirstOrDefault(other => other.Id != node.Id
            && other.Description.TunnelKeys.Any(key => said.Contains((key.High, key.Low)))) is { } owner
            ? Refusal.Invalid($"the node's description has a key of encrypted networks that is node {owner.Id}'s")
            : null;
    }
}
