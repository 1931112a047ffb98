namespace Cluster.Network.Mesh;

/// <summary>A port of a local task to which other nodes may send connections.</summary>
/// <param name="Ingress">The task's ingress address, to which the connections are sent.</param>
/// <param name="Bridge">The task's address on this node's bridge, where it has the same port.</param>
internal readonly record struct OpenPort(IPAddress Ingress, PortProtocol Protocol, int Port, IPAddress Bridge);
