namespace Cluster.Network.Netlink;

/// <param name="Type">The message type.</param>
/// <param name="Sequence">The sequence number of the request that it answers.</param>
/// <param name="IsInterrupted">Whether it is part of a list that changed during the dump.</param>
/// <param name="Payload">The bytes after the header.</param>
internal readonly record struct NetlinkMessage(NetlinkType Type, uint Sequence, bool IsInterrupted, ReadOnlyMemory<byte> Payload);
