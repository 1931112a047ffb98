namespace Cluster.Network.Forwarding;

/// <summary>
/// A host port that is forwarded to a container. IPv6 traffic is forwarded too, to the corresponding IPv6 address.
/// </summary>
internal readonly record struct PortForward(PortProtocol Protocol, int Port, IPAddress Address, int TargetPort)
{
    /// <summary>The node's IPv4 address that the port is bound to. Null means all addresses.</summary>
    public IPAddress? At { get; init; }
}
