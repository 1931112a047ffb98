using Cluster.Model.Addresses;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Bridge;

/// <summary>A veth pair between a bridge and a task's namespace, with the addresses on the task's end.</summary>
internal static class VethPair
{
    /// <summary>Creates any missing parts of the pair. Returns the task's end and whether it has IPv6.</summary>
    /// <param name="device">Names the bridge's end.</param>
    /// <param name="peerName">Names the task's end.</param>
    /// <param name="prefixLength">The prefix length of the IPv4 subnet.</param>
    /// <param name="ipv6">The IPv6 subnet, or none for IPv4 only.</param>
    /// <param name="mtu">0 means the kernel's default.</param>
    public static (Link Peer, bool HasIpv6) Plug(
        TaskDevice device, string peerName, RouteSocket outside, Link bridge, RouteSocket inside, SafeFileHandle taskNamespace, int prefixLength,
        Model.Addresses.Subnet ipv6, int mtu = 0)
    {
        string name = TaskDevice.NameOf(device.TaskId);
        Link? link = outside.FindLink(name);
        if (link is not null && inside.FindLink(peerName) is null)
        {
            outside.Delete(link); // its other end is not there: of an earlier namespace
            link = null;
        }

        if (link is null)
        {
            outside.AddVeth(name, peerName, Ipv4Subnet.HardwareAddress(device.Address), taskNamespace, mtu);
            link = outside.GetLink(name);
        }

        outside.Join(link, bridge, device.Alias);
        Link peer = inside.FindLink(peerName) ?? throw new IOException($"the other end of {name} is not in its namespace");
        inside.AddAddress(peer, device.Address, prefixLength);
        inside.SwitchOn(peer);
        return (peer, !ipv6.IsNone && inside.TryAddIpv6Address(peer, ipv6.AddressOf(device.Address), ipv6.PrefixLength));
    }
}
