using Cluster.Agent.Doctor;
using Cluster.Agent.Hosting;
using Cluster.Model.Doctor;
using Cluster.Network.Encryption;
using Cluster.Network.Firewalls;
using Cluster.Network.Forwarding;
using Cluster.Network.Mesh;
using Cluster.Network.Rules;

namespace Cluster.Network.Doctor;

/// <summary>What the checks need to know about the network driver. It is read without the driver's lock.</summary>
/// <param name="Options">The current options.</param>
/// <param name="Failures">How many operations have failed.</param>
/// <param name="IsMeshFailing">The node should serve published ports, and the last attempt to do so has not succeeded.</param>
/// <param name="UsesWireGuard">The node takes part in encrypted traffic.</param>
/// <param name="EncryptsTraffic">All overlay traffic goes through WireGuard, or soon will.</param>
internal sealed record DriverState(
    NetworkOptions Options,
    int Failures,
    bool IsMeshFailing,
    bool UsesWireGuard,
    bool EncryptsTraffic
);

/// <summary>Checks what container networks need of a host: kernel features, nftables, forwarding and firewalls.</summary>
public sealed class NetworkChecks(NetworkDriver driver) : IHostChecks
{
    private volatile bool _hasPassedDeviceTrial;

    /// <summary>The driver's failures before the last good trial. Only the samples use it.</summary>
    private int _acquitted = -1;

    public async Task<IReadOnlyList<Finding>> CheckAsync(CheckScope scope, CancellationToken ct)
    {
        DriverState state = driver.State;
        NetworkTrial trial = new(state.Options);
        Finding? rules = await Task.Run(trial.TryBridgeRules, ct);
        if (rules is not null)
        {
            return [rules];
        }

        bool needsWireGuard = scope.NeedsWireGuard || state.UsesWireGuard;
        Finding?[] findings =
        [
            scope.IsQuick && _hasPassedDeviceTrial ? null : await TryDevicesAsync(trial),
            needsWireGuard ? WireGuardSupport.Check() : null,
            await Task.Run(CheckNftablesVersion, ct),
            CheckForwarding(state.Options),
            .. driver.LinkFindings,
            .. await Task.Run(() => CheckFirewalls(state.Options, scope), ct),
        ];
        return [.. findings.OfType<Finding>()];
    }

    public async Task<Finding?> FindTaskObstacleAsync(CancellationToken ct)
    {
        DriverState state = driver.State;
        if (state.Failures == _acquitted)
        {
            return null;
        }

        // A node that has never failed and has passed the trial at its start needs no other.
        NetworkTrial trial = new(state.Options);
        bool isProven = state.Failures == 0 && _hasPassedDeviceTrial;
        Finding? found = isProven ? null : trial.TryBridgeRules() ?? await TryDevicesAsync(trial);

        // A host that cannot have a routing mesh is usable for as long as the cluster publishes no port.
        if (found is not null && (found.BlocksTasks || state.IsMeshFailing))
        {
            return found;
        }

        _acquitted = state.Failures;
        return null;
    }

    private async Task<Finding?> TryDevicesAsync(NetworkTrial trial)
    {
        Finding? found = await trial.TryDevicesAsync();
        _hasPassedDeviceTrial = found is null;
        return found;
    }

    private static Finding? CheckNftablesVersion()
    {
        string said = Tool.IsInstalled("nft") ? FirewallProgram.Run("nft", "nftables", ["--version"]).Output : "";
        return HostRequirements.CheckNftables(HostRequirements.FindVersion(said));
    }

    /// <summary>The driver enables forwarding together with the bridge, so it may be off until then.</summary>
    private static Finding? CheckForwarding(NetworkOptions options)
    {
        using RouteSocket routes = new();
        if (routes.FindLink(options.BridgeName) is null || DeviceSettings.IsForwarding(IpVersion.V4))
        {
            return null;
        }

        return Finding.Failure(
            Checks.Forwarding,
            "IP forwarding is off, so containers reach nothing outside this host",
            "run 'sysctl -w net.ipv4.ip_forward=1', and remove the setting in /etc/sysctl.conf or /etc/sysctl.d that turns it off"
        );
    }

    private static List<Finding> CheckFirewalls(NetworkOptions options, CheckScope scope)
    {
        List<Finding> findings =
        [
            .. OtherFirewalls
                .Find([options.BridgeName, MeshRuleset.Tunnel])
                .Select(static found => Finding.Failure(Checks.Firewall, found.Problem, found.Fix)),
        ];
        if (!scope.ReadsPortRules)
        {
            return findings;
        }

        List<(PortProtocol Protocol, int Port)> ports = [(PortProtocol.Udp, options.TunnelPort)];
        if (!scope.IsWorker)
        {
            ports.AddRange(options.ReservedPorts.Select(static port => (PortProtocol.Tcp, port)));
        }

        // A cluster of one node needs no open port, so these are warnings.
        findings.AddRange(
            OtherFirewalls
                .FindClosedPorts(ports)
                .Select(static found => Finding.Warning(Checks.Firewall, found.Problem, found.Fix))
        );
        return findings;
    }
}
