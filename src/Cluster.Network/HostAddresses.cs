using Cluster.Model.Addresses;

namespace Cluster.Network;

/// <summary>Finds the addresses at which other machines may reach this node.</summary>
public sealed class HostAddresses
{
    private ValueList<NetworkAddress> _last = [];

    /// <summary>See <see cref="NodeDescription.Interfaces"/>, as of the last <see cref="Read"/>.</summary>
    public ValueList<NodeInterface> Interfaces { get; private set; } = [];

    /// <summary>See <see cref="NodeDescription.Addresses"/>.</summary>
    public ValueList<NetworkAddress> Read()
    {
        try
        {
            using RouteSocket routes = new();
            _last = Summarize(routes.OwnAddresses());
            Interfaces = InterfacesOf(routes);
        }
        catch (IOException)
        {
            // An empty list would open the node to the teams until the next reading.
        }

        return _last;
    }

    internal static ValueList<NodeInterface> InterfacesOf(RouteSocket routes)
    {
        var addresses =
            from link in routes.Links()
            where ListenAddress.IsInterfaceName(link.Name) && !IsInternal(link.Name)
            join own in routes.AddressesOfDevices() on link.Index equals own.Index
            let address = NetworkAddress.From(own.Address)
            where !address.IsOfHost()
            select (link.Name, Address: address);
        return
        [
            .. addresses
                .Distinct()
                .OrderBy(static one => one.Name, StringComparer.Ordinal)
                .ThenBy(static one => one.Address)
                .Take(NodeDescription.MaxAddresses)
                .GroupBy(static one => one.Name, static one => one.Address, StringComparer.Ordinal)
                .Select(static same => new NodeInterface(same.Key, [.. same])),
        ];
    }

    /// <summary>Returns the addresses that other machines can reach only through another device than their own.</summary>
    internal static HashSet<IPAddress> FloatingOf(RouteSocket routes) =>
        [
            .. from link in routes.Links()
            where link is { Name: "lo" } or { Kind: "dummy" }
            join own in routes.AddressesOfDevices() on link.Index equals own.Index
            where !IPAddress.IsLoopback(own.Address)
            select own.Address,
        ];

    private static bool IsInternal(string device) =>
        device is "lo" or NodeDevices.Bridge or NodeDevices.Mesh || Encryption.InnerAddress.IsDeviceName(device);

    internal static ValueList<NetworkAddress> Summarize(IEnumerable<IPAddress> own) =>
        [
            .. own.Select(NetworkAddress.From)
                .Where(static address => !address.IsOfHost())
                .Order()
                .Take(NodeDescription.MaxAddresses),
        ];
}
