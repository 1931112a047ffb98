using Cluster.Api.Codec;

namespace Cluster.Proxy.Routing;

/// <summary>A list of addresses and subnets. Immutable.</summary>
internal sealed class Subnets(IEnumerable<string> texts)
{
    private readonly IPNetwork[] _subnets = [.. texts.Select(Parse)];

    public bool IsEmpty => _subnets.Length == 0;

    public bool Contains(IPAddress address)
    {
        foreach (IPNetwork subnet in _subnets)
        {
            if (subnet.Contains(address))
            {
                return true;
            }
        }

        return false;
    }

    private static IPNetwork Parse(string text) =>
        RouteValidator.ParseSubnet(text) ?? throw new CodecException("subnet", $"'{text}' is not a subnet");
}
