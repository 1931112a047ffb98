namespace Cluster.Network.Ipvs;

/// <summary>An IPVS service: a firewall mark, and the destinations that marked connections are balanced over.</summary>
internal sealed record IpvsService(uint Mark, ValueList<IpvsDestination> Destinations);

/// <param name="Weight">0 means no new connections.</param>
internal sealed record IpvsDestination(IPAddress Address, int Port, int Weight)
{
    public bool IsSamePlace(IpvsDestination other) => Address.Equals(other.Address) && Port == other.Port;
}
