namespace Cluster.Network.Discovery;

/// <summary>
/// A service's virtual IP on a network, and the addresses of the active tasks that its connections are balanced over.
/// </summary>
internal sealed record VirtualService(IPAddress Address, ValueList<IPAddress> Tasks);
