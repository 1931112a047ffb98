using Cluster.Model.Addresses;

namespace Cluster.Network;

/// <summary>Finds the addresses at which other machines may reach this node.</summary>
public sealed class HostAddresses
{
    private ValueList<NetworkAddress> _last = [];

    /// <summary>See <see cref="NodeDescription.Addresses"/>.</summary>
    public ValueList<NetworkAddress> Read()
    {
        try
        {
            using RouteSocket routes = new();
            _last = Summarize(routes.OwnAddresses());
        }
        catch (IOException)
        {
            // An empty list would open the node to the teams until the next reading.
        }

        return _last;
    }

    internal static ValueList<NetworkAddress> Summarize(IEnumerable<IPAddress> own) =>
        [
            .. own.Select(NetworkAddress.From)
                .Where(static address => !address.IsOfHost())
                .Order()
                .Take(NodeDescription.MaxAddresses),
        ];
}
