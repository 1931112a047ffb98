using Cluster.Agent.Networking;
using Cluster.Network.Forwarding;
using Cluster.Network.Mesh;
using Cluster.Network.Rules;

namespace Cluster.Network;

/// <summary>What others on this machine do is followed, every few seconds: programs that listen, firewalls, and whoever changes rules.</summary>
public sealed partial class BridgeNetworkPlane
{
    private const int LooksPerRound = 10;

    /// <summary>Without the node's rules no published port is answered; whether they are there is known at little cost.</summary>
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>Tasks that have a network, as they were last asked for.</summary>
    private readonly Dictionary<TaskId, NetworkRequest> _attached = [];
    private uint _rulesVersion, _lookedAtVersion;
    private IReadOnlyList<string> _firewalls = [];

    /// <summary>
    /// Until it is cancelled: makes rules again that somebody has removed, and removes those of cables that are gone; notices when programs of the
    /// node begin or end to listen on published ports, when the kernel shows rules what passes bridges, and when another firewall is in the way; and
    /// looks after the keys of encrypted networks.
    /// </summary>
    public async Task RunAsync(CancellationToken ct)
    {
        using PeriodicTimer timer = new(LookPeriod, _options.TimeProvider);
        for (int look = 1; await timer.WaitForNextTickAsync(ct); look++)
        {
            try
            {
                if (look % LooksPerRound == 0) await MaintainAsync(ct);
                else if (AreRulesChanged()) await RestoreRulesAsync(ct);
            }
            catch (Exception e) when (!ct.IsCancellationRequested) // the edge: what managers told of one node must end no other
            {
                LogFailed(e.Message);
            }
        }
    }

    internal Task MaintainAsync(CancellationToken ct) => InTurnAsync("look after published ports and encrypted networks", async () =>
    {
        await Steps.DoAllAsync(
            [
                () => RestoreRulesInTurnAsync(ct), () => _naming.RestoreAsync(ct), Steps.Of(FollowBridgeFilter), Steps.Of(CatchUpWithMesh),
                Steps.Of(ApplyListeners),
                Steps.Of(_bridge.RemoveRulesWithoutCable), () => MaintainEncryptionAsync(ct), Steps.Of(WatchFirewalls),
            ],
            ct);
        return true;
    }, ct);

    /// <summary>By whomever, since the last look: to go through the devices of all tasks each second would be too much.</summary>
    private bool AreRulesChanged()
    {
        using NetfilterSocket rules = new();
        uint before = _lookedAtVersion;
        return (_lookedAtVersion = rules.Version) != before;
    }

    private Task RestoreRulesAsync(CancellationToken ct) => InTurnAsync("look after the rules", async () =>
    {
        await RestoreRulesInTurnAsync(ct);
        return true;
    }, ct);

    /// <summary>A firewall that is loaded anew may begin with removing all rules that there are, as Debian's does.</summary>
    private async Task RestoreRulesInTurnAsync(CancellationToken ct)
    {
        string[] own = [
            .. _bridge.RulesOf(_attached.Keys, _attached.Values.Any(IsInternal)), .. _mesh.Tables, .. _listeners.Tables, .. _tunnels.Tables,
            .. _encryption.Tables];
        if (own.Length == 0 || own.Except(_bridge.Rules).FirstOrDefault() is not { } missing) return;
        LogRulesGone(missing);
        _bridge.Restore();
        await RestoreInTurnAsync([.. _attached.Values], ct);
    }

    /// <summary>Says what others have put in the way of containers since the last time.</summary>
    private void WatchFirewalls()
    {
        if (DevicesOfContainers().Length == 0) return;
        using NetfilterSocket rules = new();
        uint version = rules.Version;
        if (version == _rulesVersion) return;
        IReadOnlyList<string> found = FindFirewalls();
        foreach (string firewall in found.Except(_firewalls)) LogFirewall(firewall);
        (_rulesVersion, _firewalls) = (version, found);
    }

    private IReadOnlyList<string> FindFirewalls() => DevicesOfContainers() is { Length: > 0 } devices ? OtherFirewalls.Find(devices) : [];

    private string[] DevicesOfContainers() =>
        [.. _routes.Links().Select(static link => link.Name).Intersect([_options.BridgeName, MeshRuleset.Tunnel])];

    /// <summary>Kubernetes, say, may come later than this process. What can be answered at ::1 changes with it.</summary>
    private void FollowBridgeFilter()
    {
        bool filtersBridges = DeviceSettings.FiltersBridges;
        if (filtersBridges == _filtersBridges) return;
        (_bridge, _mesh) = MakeParts();
        if (_bridge.Addresses().Count > 0) _bridge.Ensure();
        ApplyMesh();
        _filtersBridges = filtersBridges;
    }

    private void CatchUpWithMesh()
    {
        if (_isMeshBehind) ApplyMesh();
    }

    private void ApplyListeners()
    {
        IEnumerable<PortSpec> ofMesh = _table.Services.SelectMany(service => service.PublishedPorts).Where(port => port.Mode == PublishMode.Ingress);
        _listeners.Apply([.. _bridge.Ports, .. ofMesh.Select(port => (port.Protocol, port.PublishedPort))]);
    }
}
