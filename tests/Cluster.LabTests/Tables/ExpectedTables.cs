using static Cluster.LabTests.Tables.KernelTables;

namespace Cluster.LabTests.Tables;

/// <summary>
/// What a host's kernel has to have by what the managers say, as <see cref="KernelTables"/> writes it. Says again, in its own words, what
/// src/Cluster.Network/README.md promises, and knows nothing of the code that keeps it.
/// </summary>
internal sealed class ExpectedTables(
    ManagedNode host, IReadOnlyList<ManagedNode> nodes, IReadOnlyList<ManagedNetwork> networks, IReadOnlySet<string> primaries, bool isIpv6)
{
    private readonly IReadOnlyList<ManagedNode> _others = [.. nodes.Where(node => node != host)];

    /// <summary>That tasks of the host are on.</summary>
    private readonly IReadOnlyList<ManagedNetwork> _own =
        [.. networks.Where(network => !network.IsIngress && network.Tasks.Any(task => task.NodeId == host.Id))];

    /// <param name="tasks">All that have a cable to the host's bridge.</param>
    /// <param name="hasIpvs">Whether the kernel has it.</param>
    public IEnumerable<string> List(IEnumerable<string> tasks, bool hasIpvs) =>
    [
        .. hasIpvs ? (string[])[HasIpvs] : [],
        .. tasks.Select(task => Row("node: link", DeviceOf(task))),
        .. networks.Where(network => network.IsIngress).SelectMany(network => Mesh(network, hasIpvs)),
        .. _others.SelectMany(Neighbours),
        .. _own.SelectMany(Overlay),
        .. _own.SelectMany(network => network.Tasks).Where(IsHere).Select(task => task.Id).Distinct(StringComparer.Ordinal).SelectMany(Inside),
    ];

    private bool IsHere(ManagedEndpoint task) => task.NodeId == host.Id;

    /// <summary>Who may send packets of networks, and who can read those of encrypted ones.</summary>
    private IEnumerable<string> Neighbours(ManagedNode node) =>
    [
        .. _own.Count > 0 || networks.Any(network => network.IsIngress)
            ? [Row($"node: rules {(isIpv6 ? "ip6" : "ip")} cluster_tunnels nodes", node.Address)]
            : (string[])[],
        .. _own.Any(network => network.IsEncrypted) ? node.Keys.Select(key => Row("node: wireguard", key, node.Address)) : [],
    ];

    /// <summary>Published ports lead to tasks here by their addresses on the node's bridge, which no manager knows.</summary>
    private IEnumerable<string> Mesh(ManagedNetwork network, bool hasIpvs)
    {
        yield return Row("node: link", network.Vni);
        foreach (ManagedNode node in _others)
        {
            yield return Row("node: tunnel", node.Address);
            foreach (string family in (string[])["netdev", "ip", "ip6"]) yield return Row($"node: rules {family} cluster_mesh nodes", node.Address);
        }

        foreach (ManagedEndpoint task in network.Tasks)
        {
            string overIpv6 = OverIpv6(task.Address);
            if (IsHere(task))
            {
                yield return Row("node: rules ip cluster_mesh open_ports", task.Address);
                yield return Row("node: rules ip6 cluster_mesh open_ports", overIpv6);
                continue;
            }

            string node = AddressOf(task);
            yield return Row("node: route", task.Address);
            yield return Row("node: rules netdev cluster_mesh remote_tasks", task.Address, node);
            yield return Row("node: rules netdev cluster_mesh remote_ipv6_tasks", overIpv6, node);
            bool needsReturn = host.IsBeforeLevelFour || NodeOf(task).IsBeforeLevelFour;
            if (!isIpv6 && needsReturn) yield return Row("node: rules ip cluster_mesh returning", task.Address, node);
            if (hasIpvs) yield return Row("node: ipvs", task.Address);
        }

        foreach (ManagedService service in network.Services)
        {
            List<string> elsewhere = [.. service.Tasks.Where(task => !IsHere(task)).Select(task => task.Address)];
            foreach (string port in elsewhere.Count > 0 ? service.Ports : [])
            {
                yield return Row($"node: rules ip cluster_mesh {port}", elsewhere);
                yield return Row($"node: rules ip6 cluster_mesh {port}", elsewhere.Select(OverIpv6));
            }
        }
    }

    /// <summary>In the network's own namespace: cables of tasks here, and where the others are.</summary>
    private IEnumerable<string> Overlay(ManagedNetwork network)
    {
        string place = $"networks/{network.Id}: ";
        yield return Row(place + "link", network.Vni);
        foreach (ManagedEndpoint task in network.Tasks)
        {
            string[] clothes = task.Ipv6Address.Length > 0 ? [task.Address, OverIpv6(task.Address)] : [task.Address];
            if (IsHere(task))
            {
                yield return Row(place + "link", DeviceOf(task.Id), task.Address);
                yield return Row($"{place}rules netdev cluster_cables {DeviceOf(task.Id)}", task.Address);
                yield return Row($"{place}rules netdev cluster_cables {DeviceOf(task.Id)}", clothes);
                continue;
            }

            yield return Row(place + "tunnel", task.Address);
            yield return Row(place + "tunnel", task.Address, network.IsEncrypted ? NodeOf(task).Keys[^1] : AddressOf(task));
            yield return Row(place + "neighbour", task.Address);
            yield return Row(place + "neighbour", clothes);
        }
    }

    /// <summary>In the namespace of a task: its own addresses, and those of services, which lead to their tasks.</summary>
    private IEnumerable<string> Inside(string id)
    {
        string place = $"netns/{id}: ";
        List<ManagedNetwork> networks = [.. _own.Where(network => network.Tasks.Any(task => task.Id == id))];
        foreach (ManagedEndpoint own in networks.Select(network => network.Tasks.Single(task => task.Id == id)))
        {
            yield return Row(place + "link", own.Address);
            yield return Row(place + "address", own.Address);
            if (own.Ipv6Address.Length > 0) yield return Row(place + "address", OverIpv6(own.Address));
        }

        foreach (ManagedService service in networks.SelectMany(network => network.Services).Where(service => service.Own.Address.Length > 0))
        {
            string own = service.Own.Address;
            yield return Row($"{place}rules ip cluster services", own);
            foreach (ManagedEndpoint task in BackendsOf(service)) yield return Row($"{place}rules ip cluster tasks", own, task.Address);
            if (service.Own.Ipv6Address.Length == 0) continue;
            yield return Row($"{place}rules ip6 cluster services", OverIpv6(own));
            foreach (ManagedEndpoint task in BackendsOf(service))
                yield return Row($"{place}rules ip6 cluster tasks", OverIpv6(own), OverIpv6(task.Address));
        }
    }

    /// <summary>The virtual IP of a service with a primary leads only to that.</summary>
    private IEnumerable<ManagedEndpoint> BackendsOf(ManagedService service) =>
        service.Tasks.Any(task => primaries.Contains(task.Id)) ? service.Tasks.Where(task => primaries.Contains(task.Id)) : service.Tasks;

    private ManagedNode NodeOf(ManagedEndpoint task) => nodes.Single(node => node.Id == task.NodeId);

    private string AddressOf(ManagedEndpoint task) => NodeOf(task).Address;

    private static string DeviceOf(string task) => "cl" + task[^13..];
}
