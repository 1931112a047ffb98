using Cluster.Network.Forwarding;
using Cluster.Network.Overlay;
using Cluster.Network.Rules;

namespace Cluster.Network.Mesh;

/// <summary>
/// Installs the routing mesh on this node, so that it serves the cluster's published ports. Used under the network
/// driver's lock.
/// </summary>
internal sealed class MeshInstaller(string bridge, MeshBypass bypass, RouteSocket routes, Func<ILoadBalancer> chooseBalancer)
{
    private readonly AppliedRules _rules = new();
    private readonly ChainUpdates _updates = new();
    private ILoadBalancer? _balancer;
    private RoutingMesh? _applied;

    /// <summary>The mesh's tables in the kernel.</summary>
    public IEnumerable<string> Tables => _rules.Tables;

    /// <param name="subnet">The bridge's subnet.</param>
    /// <param name="interfaces">Where private ports can be open.</param>
    public void Apply(RoutingMesh state, Underlay underlay, IPNetwork subnet, ValueList<Model.Addresses.NodeInterface> interfaces = default)
    {
        _applied = null;
        if (MeshTunnel.Ensure(state, underlay, bridge, routes)) _rules.Forget();
        _balancer ??= chooseBalancer();
        _balancer.Open(state.Ports);
        RoutingMesh? ipv6 = underlay.CarriesIpv6(state.Network) ? state.OverIpv6() : null;
        IPAddress tag = Model.Addresses.OverlayAddress.TagOf(underlay.Address);
        int? narrow = underlay.UnfragmentedMtu < underlay.MeshMtu ? underlay.UnfragmentedMtu : null;
        string rules = new MeshRuleset(bridge, subnet, tag, bypass, _balancer) { Interfaces = interfaces, TcpMtu = narrow }.Render(state, ipv6);
        HashSet<IPAddress> tasks = [.. state.RemoteTasks.Select(task => task.Address)];
        bool isKnown = _rules.Tables.Count > 0;
        _rules.Apply(rules, () =>
        {
            string? update = _updates.Next(rules);
            if (!isKnown || update is null || !TryApply(update)) Nftables.Apply(rules);
            _balancer.Close(state.Ports, tasks); // or a forgotten flow could get the same task again
            ForgetStuckFlows([.. state.Ports, .. ipv6?.Ports ?? [], .. state.LoopbackPorts, .. ipv6?.LoopbackPorts ?? []]);
        });
        MeshTunnel.KeepOnly(state, routes);
        _applied = state;
    }

    /// <summary>Names a part of the tunnel that another program has broken, or returns null.</summary>
    public string? FindDamage() => _applied is null ? null : MeshTunnel.FindDamage(_applied, routes);

    /// <summary>
    /// Removes the mesh, and succeeds if there is none. The device is removed last, so that an interrupted removal can
    /// be detected.
    /// </summary>
    public void Remove()
    {
        _applied = null;
        if (routes.FindLink(MeshRuleset.Tunnel) is null) return;
        _rules.Forget();
        _balancer ??= chooseBalancer();
        Nftables.Apply(MeshRuleset.Removal);
        _balancer.Close([], new HashSet<IPAddress>());
        MeshTunnel.Remove(bridge, routes);
    }

    /// <summary>Returns false if another program has removed the chains.</summary>
    private static bool TryApply(string update)
    {
        try
        {
            Nftables.Apply(update);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Also deletes the flows to stopping tasks, which still reply, but not for long.</summary>
    private void ForgetStuckFlows(IReadOnlyList<MeshPort> ports)
    {
        HashSet<(PortProtocol?, int)> published = [.. ports.Select(port => ((PortProtocol?)port.Protocol, port.Port))];
        HashSet<IPAddress> active = [.. ports.SelectMany(port => port.Active)];
        using NetfilterSocket flows = new();
        flows.ForgetStuck(published, active, routes.OwnAddresses());
    }

    /// <summary>Forces the rules to be rewritten, because another program may have changed them.</summary>
    public void Forget()
    {
        _rules.Forget();
        _applied = null;
    }
}
