using Cluster.Model.Addresses;
using Cluster.Network.Rules;

namespace Cluster.Network.Forwarding;

/// <summary>
/// Manages the forwarded host ports. The kernel's IPv4 table is the source of truth: it is read once, and replaced as a
/// whole on every change, together with the IPv6 table. Used under the network driver's lock.
/// </summary>
/// <param name="outside">Devices whose packets are forwarded only to containers.</param>
/// <param name="routes">Provides the node's addresses.</param>
internal sealed class PortForwards(BridgeRuleset ruleset, Func<IpVersion, IReadOnlyList<OutsideDevice>> outside, RouteSocket routes)
{
    private List<PortForward>? _current;

    /// <summary>The node's floating addresses, as the rules know them.</summary>
    private HashSet<IPAddress> _floating = [];

    /// <summary>This component's tables in the kernel. Empty while they are unknown.</summary>
    public IReadOnlyList<string> Tables { get; private set; } = [];

    /// <summary>The forwards, as far as they are known since this process started.</summary>
    public IReadOnlyList<PortForward> Current => _current ?? [];

    /// <summary>
    /// Forwards exactly these ports to the address. A port that was forwarded to another address moves to this one.
    /// </summary>
    public void Set(IPNetwork subnet, IPAddress address, IEnumerable<LocalPort> ports)
    {
        List<PortForward> wanted = [.. ports.Where(port => port.PublishedPort > 0)
            .Select(port => new PortForward(port.Protocol, port.PublishedPort, address, port.TargetPort)
            {
                At = port.Address.IsNone ? null : port.Address.ToIPAddress(),
            })];
        List<PortForward> before = _current ?? Read();
        List<PortForward> after = [.. before.Where(forward => !forward.Address.Equals(address)
            && !wanted.Exists(own => own.Protocol == forward.Protocol && own.Port == forward.Port && Equals(own.At, forward.At))), .. wanted];
        Apply(subnet, before, after);
    }

    /// <summary>Whether the node has gained or lost a floating address since the rules were written.</summary>
    public bool IsOutdated() => _current is not null && !_floating.SetEquals(FloatingFor(_current));

    /// <summary>Ensures that the table exists, with its current forwards.</summary>
    public void Ensure(IPNetwork subnet)
    {
        if (_current is not null) return;
        List<PortForward> before = Read();
        Apply(subnet, before, before);
    }

    /// <summary>Removes the forwards to all other addresses.</summary>
    public void KeepOnly(IPNetwork subnet, IReadOnlySet<IPAddress> addresses)
    {
        Forget(); // the table itself is made anew, whatever it looked like
        List<PortForward> before = Read();
        Apply(subnet, before, [.. before.Where(forward => addresses.Contains(forward.Address))]);
    }

    /// <summary>Makes the next change rewrite the table, because another program may have changed it.</summary>
    public void Forget() => (_current, Tables) = (null, []);

    public void RemoveTable()
    {
        Nftables.Apply(BridgeRuleset.Removal);
        Forget();
    }

    private static List<PortForward> Read() => Nftables.ReadTable(BridgeRuleset.Table) is { } json ? [.. NftState.Parse(json)] : [];

    private HashSet<IPAddress> FloatingFor(List<PortForward> forwards) =>
        forwards.Exists(static forward => forward.At is not null) ? HostAddresses.FloatingOf(routes) : [];

    private void Apply(IPNetwork subnet, List<PortForward> before, List<PortForward> after)
    {
        if (_current is not null && before.ToHashSet().SetEquals(after)) return;
        Forget(); // unknown until the kernel has taken it
        _floating = FloatingFor(after);
        string rules = (ruleset with { Floating = _floating }).Render(subnet, after, outside(IpVersion.V4));
        if (DeviceSettings.HasIpv6)
        {
            rules += ruleset.Render(
                Ipv4Subnet.Of(DualStack.Bridge),
                after.Where(static forward => forward.At is null)
                    .Select(forward => forward with { Address = DualStack.Bridge.AddressOf(forward.Address) }),
                outside(IpVersion.V6));
        }

        Nftables.Apply(rules);
        ForgetStuckFlows(before, after);
        (_current, Tables) = (after, NftText.TablesOf(rules));
    }

    /// <summary>
    /// Keeps the flows to ports that are no longer forwarded, because their task may still be there to finish them.
    /// </summary>
    private void ForgetStuckFlows(List<PortForward> before, List<PortForward> after)
    {
        HashSet<(PortProtocol?, int)> added = [.. after.Except(before).Select(static forward => ((PortProtocol?)forward.Protocol, forward.Port))];
        ForgetStuckFlows(added, after.Select(static forward => forward.Address), routes);
    }

    /// <summary>Deletes the flows to these ports that lead to none of the tasks, which are given by their bridge addresses.</summary>
    public static void ForgetStuckFlows(HashSet<(PortProtocol?, int)> added, IEnumerable<IPAddress> tasks, RouteSocket routes)
    {
        if (added.Count == 0) return;
        HashSet<IPAddress> servers = [.. tasks.SelectMany(static task => (IPAddress[])[task, DualStack.Bridge.AddressOf(task)])];
        using NetfilterSocket flows = new();
        flows.ForgetStuck(added, servers, routes.OwnAddresses());
    }
}
