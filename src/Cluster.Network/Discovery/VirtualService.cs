namespace Cluster.Network.Names;

/// <summary>A service's own address on a network, and those of its active tasks, to one of which each connection goes.</summary>
internal sealed record VirtualService(IPAddress Address, ValueList<IPAddress> Tasks);
