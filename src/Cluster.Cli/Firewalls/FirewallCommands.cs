using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Grpc.Core;

namespace Cluster.Cli.Firewalls;

/// <summary>Changes the firewalls that are installed on this machine, and prints each step. It needs no daemon.</summary>
internal abstract class FirewallCommand : CliCommand
{
    private readonly List<(string Firewall, List<FirewallStep> Steps)> _plans = [];
    private readonly Option<bool> _dryRun;

    protected FirewallCommand(CliContext context, string name, string description)
        : base(context, name, description)
    {
        _dryRun = Switch("--dry-run", "Print the changes without making them");
        FormatsResult("{{json .Firewalls}}", () => new() { ["Firewalls"] = new JsonArray([.. _plans.Select(ToJson)]) });
    }

    /// <param name="plan">Returns the steps for a firewall.</param>
    /// <param name="result">What holds afterwards.</param>
    protected async Task ChangeAsync(
        ParseResult flags,
        DaemonConnection daemon,
        Func<IHostFirewall, Task<List<FirewallStep>>> plan,
        string result,
        CancellationToken ct
    )
    {
        if (daemon.IsRemote)
            throw daemon.OnlyHere();
        if (!OperatingSystem.IsLinux())
            throw new CliException("this command is for nodes, which run Linux");

        IHostFirewall[] known = [new Ufw(), new Firewalld(), new NetfilterPersistent()];
        IHostFirewall[] installed = Array.FindAll(known, static firewall => firewall.IsInstalled);
        if (installed.Length == 0)
        {
            await Output.WriteLineAsync(
                "Found no ufw, firewalld or /etc/iptables/rules.v4: nothing was changed. 'cluster network verify' checks other firewalls."
            );
            return;
        }

        if (!Environment.IsPrivilegedProcess)
            throw new CliException($"only root can configure {installed[0].Name}: run this command with sudo");

        bool isDryRun = flags.GetValue(_dryRun);
        foreach (IHostFirewall firewall in installed)
        {
            List<FirewallStep> steps = await plan(firewall);
            _plans.Add((firewall.Name, steps));
            foreach (FirewallStep step in steps)
            {
                await Output.WriteLineAsync(step.Description);
                if (!isDryRun)
                    await step.RunAsync(ct);
            }

            await Output.WriteLineAsync(isDryRun ? $"{firewall.Name} was not changed." : $"{firewall.Name} {result}.");
        }
    }

    private static JsonObject ToJson((string Firewall, List<FirewallStep> Steps) plan) =>
        new() { ["Name"] = plan.Firewall, ["Steps"] = JsonText.Of(plan.Steps.Select(static step => step.Description)) };
}

/// <summary><c>firewall allow</c>: the administrator's consent to open this machine for the cluster's traffic.</summary>
internal sealed class FirewallAllowCommand : FirewallCommand
{
    private readonly Option<string[]> _from;
    private readonly Option<bool> _noRoutes;
    private readonly Option<string> _managerPort;
    private readonly Option<string> _dataPathPort;

    public FirewallAllowCommand(CliContext context)
        : base(
            context,
            "allow",
            "Configure ufw, firewalld or iptables permanently for nodes, published ports and HTTP routes"
        )
    {
        _from = Texts(
            "--from",
            "Open the ports between nodes only to this address or subnet, and to those given earlier (default: to all)"
        );
        _noRoutes = Switch("--no-routes", "Do not open ports 80 and 443");
        _managerPort = Text(
            "--manager-port",
            $"TCP port of managers (default: this node's, or {ClusterPorts.Managers})"
        );
        _dataPathPort = Text(
            "--data-path-port",
            $"UDP port of overlay networks (default: that of this node's cluster, or {ClusterPorts.Tunnel})"
        );
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string[] sources = [.. (flags.GetValue(_from) ?? []).Select(FirewallOpening.ParseSource)];
        int? managerPort = PortOf(flags, _managerPort, ushort.MaxValue);
        int? dataPathPort = PortOf(flags, _dataPathPort, ushort.MaxValue - ClusterPorts.ForEncryption);
        GetNodeStatusResponse node = await StatusAsync(daemon, ct);
        FirewallOpening opening = new(
            managerPort ?? (node.ListenPort > 0 ? node.ListenPort : ClusterPorts.Managers),
            dataPathPort ?? (node.DataPathPort > 0 ? node.DataPathPort : ClusterPorts.Tunnel),
            sources,
            HasRoutes: !flags.GetValue(_noRoutes)
        )
        {
            HealthPort = node.HealthPort,
        };
        string result =
            $"allows {string.Join(',', opening.TcpPorts)}/tcp and {opening.DataPathPort}-{opening.LastWireGuardPort}/udp for nodes, "
            + (opening.HasRoutes ? "80/tcp and 443/tcp for routes, " : "")
            + "published ports and the traffic of containers";
        await ChangeAsync(flags, daemon, firewall => firewall.PlanAllowAsync(opening, ct), result, ct);
    }

    private static int? PortOf(ParseResult flags, Option<string> flag, int last)
    {
        if (flags.GetValue(flag) is not { } text)
            return null;
        if (
            int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int port)
            && port > 0
            && port <= last
        )
            return port;
        throw new CliException($"{flag.Name}: '{text}' is not a port from 1 to {last}");
    }

    /// <summary>Returns an empty status if the daemon does not run.</summary>
    private static async Task<GetNodeStatusResponse> StatusAsync(DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            return await daemon.Node.GetStatusAsync(new GetNodeStatusRequest(), daemon.Soon(ct));
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            return new GetNodeStatusResponse();
        }
    }
}

/// <summary><c>firewall revoke</c>: undoes <c>firewall allow</c>.</summary>
internal sealed class FirewallRevokeCommand(CliContext context)
    : FirewallCommand(context, "revoke", "Remove what 'cluster firewall allow' has added to ufw, firewalld or iptables")
{
    protected override Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        ChangeAsync(flags, daemon, firewall => firewall.PlanRevokeAsync(ct), "has no rules for the cluster", ct);
}
