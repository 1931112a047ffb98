using System.CommandLine;
using Cluster.Daemon.Wiring;
using Cluster.Model;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;
using Cluster.Model.Validation;
using Cluster.Network;
using Serilog.Events;

namespace Cluster.Daemon;

/// <summary>Defines the command line of clusterd.</summary>
internal static class DaemonCommand
{
    public static RootCommand Create()
    {
        Option<string> state = new("--state-dir")
        {
            Description = "Directory for persistent data: keys, log, images, container logs, volumes",
            DefaultValueFactory = _ => "/var/lib/cluster",
        };
        Option<string> run = new("--run-dir")
        {
            Description = "Directory for sockets, network namespaces and mounts; emptied by a reboot",
            DefaultValueFactory = _ => "/run/cluster",
        };
        Option<LogEventLevel> level = new("--log-level")
        {
            Description = "verbose, debug, information, warning or error",
            DefaultValueFactory = _ => LogEventLevel.Information,
        };
        Option<string?> file = new("--log-file") { Description = "Log to this file instead of standard error" };
        Option<string?> containerd = new("--containerd") { Description = "Use the containerd that listens on this socket instead of starting one" };
        Option<string> advertise = new("--advertise-addr")
        {
            Description = "HOST[:PORT] or DEVICE[:PORT] at which other nodes reach this node, if it has changed since 'cluster node init' "
                + "or 'join'",
            DefaultValueFactory = _ => "",
        };
        Option<string> listen = new("--listen-addr")
        {
            Description = "HOST[:PORT] on which this node listens as a manager, if it has changed",
            DefaultValueFactory = _ => "",
        };
        Option<string> dataPath = new("--data-path-addr")
        {
            Description = "Address or network device for overlay network traffic, "
                + "if it has changed since 'cluster node init' or 'join'",
            DefaultValueFactory = _ => "",
        };
        Option<bool> noIpvs = new("--no-ipvs")
        {
            Description = "Load-balance published ports with nftables even if the kernel has IPVS",
        };
        Option<bool> fastPath = new("--fast-path")
        {
            Description = "Pass packets of published ports and overlay networks to containers with BPF. The node's firewall does not see them",
        };
        Option<string> metrics = new("--metrics-addr")
        {
            Description = "HOST:PORT on which to serve Prometheus metrics, without authentication, such as 10.0.0.1:2378 (default: disabled)",
            DefaultValueFactory = _ => "",
        };
        Option<string> containers =
            new("--container-namespace") { Description = "The containerd namespace of this node's containers", DefaultValueFactory = _ => "cluster" };

        Option<string> group = new("--group", "-G")
        {
            Description = "Members of this group may use the daemon's sockets, which grants root access; if the group does not exist or is '', "
                + "only root may",
            DefaultValueFactory = _ => "cluster",
        };
        group.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: { Length: > 0 } name }] && UserGroups.Find(name) is null)
                result.AddError($"--group: this machine has no group '{name}': 'groupadd --system {name}' creates it");
        });
        Option<string?> docker = new("--docker-socket")
        {
            Description = "Serve Docker's API on this unix socket, for Docker tools, such as 'docker -H unix://PATH'",
        };
        Option<string> dockerAddress = new("--docker-addr")
        {
            Description = "HOST:PORT on which a manager serves Docker's API over TLS to users with certificates ('cluster "
                + "cert issue'), subject to their roles, such as 10.0.0.1:2376 (default: disabled)",
            DefaultValueFactory = _ => "",
        };
        Option<string> dashboard = new("--dashboard-addr")
        {
            Description = "HOST:PORT on which a manager serves the dashboard over TLS to users with certificates ('cluster "
                + "cert issue --browser'), subject to their roles, such as 10.0.0.1:2379 (default: disabled)",
            DefaultValueFactory = _ => "",
        };
        Option<string> webhook = new("--git-webhook-addr")
        {
            Description = "HOST:PORT on which a manager receives signed webhooks over HTTP for stacks that follow Git, such as "
                + "10.0.0.1:2380 (default: disabled)",
            DefaultValueFactory = _ => "",
        };
        foreach (Option<string> address in (Option<string>[])[metrics, dockerAddress, dashboard, webhook])
        {
            address.Validators.Add(result =>
            {
                if (result.Tokens is [{ Value.Length: > 0 } given] && ListenAddress.WhyNone(given.Value) is { } wrong)
                    result.AddError($"{address.Name}: {wrong}");
            });
        }

        Option<string[]> allow = new("--allow")
        {
            Description = "Privileges that containers may request on this node, comma-separated: privileged (full access), devices",
        };
        allow.Validators.Add(result =>
        {
            if (AllowedOf(result.Tokens.Select(token => token.Value)).Except(AllowedPrivileges.All).FirstOrDefault() is { } unknown)
                result.AddError($"--allow: unknown value '{unknown}'; you can use {string.Join(" and ", AllowedPrivileges.All)}");
        });
        Option<string[]> generic = new("--generic-resource")
        {
            Description = "Resources that this node offers to services with --generic-resource: gpu=4, or by name gpu=UUID1,gpu=UUID2",
        };
        generic.Validators.Add(result =>
        {
            Result<ValueList<GenericResource>> resources = GenericResourceSyntax.ParseNode(result.Tokens.Select(token => token.Value));
            if ((resources.Error ?? GenericResourceValidator.Validate(resources.Value)) is { } wrong)
                result.AddError($"--generic-resource: {wrong.Message}");
        });
        Option<int> free = new("--keep-free")
        {
            Description = "Delete unused images, least recently used first, when less than this percentage of the disk is free; images "
                + "loaded from archives are kept; 0: never",
            DefaultValueFactory = _ => 10,
        };
        free.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 0 or > 99) result.AddError("--keep-free: must be a percentage from 0 to 99");
        });
        Option<string?> unused = new("--keep-images")
        {
            Description = "Delete images that no container has used for this long, such as 720h (default: no limit)",
        };
        unused.Validators.Add(result =>
        {
            if (result.Tokens is [var longest] && GoDuration.Parse(longest.Value).Error is { } wrong)
                result.AddError($"--keep-images: {wrong.Message}");
        });
        Option<string?> bridge = new("--bridge-subnet")
        {
            Description = "IPv4 subnet of the bridge that gives containers outside access, such as 10.9.0.0/20 (default: a free one); a "
                + "change takes effect the next time clusterd starts without containers",
        };
        bridge.Validators.Add(result =>
        {
            if (result.Tokens is [var subnet] && NetworkOptions.WhyNoBridgeSubnet(subnet.Value) is { } wrong)
                result.AddError($"--bridge-subnet: {wrong}");
        });
        Option<string?> election = new("--election-timeout")
        {
            Description = "Minimum time without leader heartbeats before an election, from 500ms to 5s; for distant managers, use ten times the "
                + "round-trip time (default: 500ms)",
        };
        election.Validators.Add(result =>
        {
            // An election takes up to twice as long, and commands wait 15 s for a leader.
            if (result.Tokens is [var given]
                && GoDuration.Parse(given.Value) is not { IsOk: true, Value.TotalSeconds: >= 0.5 and <= 5 })
                result.AddError($"--election-timeout: '{given.Value}' is not a duration from 500ms to 5s");
        });
        Option<string?> dnsHook = new("--acme-dns-hook")
        {
            Description =
                "Program that sets DNS records for ACME DNS-01 challenges: PROGRAM present|cleanup "
                    + "NAME VALUE",
        };
        Option<string[]> labels = new("--label") { Description = "Engine label, key=value, for constraints on engine.labels.KEY" };
        labels.Validators.Add(result =>
        {
            if (LabelSyntax.Parse(result.Tokens.Select(token => token.Value)).Error is { } wrong) result.AddError($"--label: {wrong.Message}");
        });

        RootCommand command = new("The daemon of a Cluster node: run it as root, then 'cluster node init' or 'cluster node join'")
        {
            state, run, level, file, containerd, containers, advertise, listen, dataPath, bridge, noIpvs, fastPath, metrics, group, docker,
            dockerAddress, dashboard, webhook, allow, generic, labels, free, unused, election, dnsHook,
        };
        command.SetAction((parsed, ct) => DaemonProgram.RunAsync(
            new DaemonOptions
            {
                StateDirectory = Path.GetFullPath(parsed.GetValue(state)!),
                RunDirectory = Path.GetFullPath(parsed.GetValue(run)!),
                LogLevel = parsed.GetValue(level),
                LogFile = parsed.GetValue(file),
                ContainerdSocket = parsed.GetValue(containerd),
                ContainerNamespace = parsed.GetValue(containers)!,
                AdvertiseAddress = parsed.GetValue(advertise)!,
                ListenAddress = parsed.GetValue(listen)!,
                DataPathAddress = parsed.GetValue(dataPath)!,
                UsesIpvs = !parsed.GetValue(noIpvs),
                UsesFastPath = parsed.GetValue(fastPath),
                Allowed = [.. AllowedOf(parsed.GetValue(allow) ?? [])],
                Generic = GenericResourceSyntax.ParseNode(parsed.GetValue(generic) ?? []).Value,
                Labels = LabelSyntax.Parse(parsed.GetValue(labels) ?? []).Value,
                FreeDiskPercent = parsed.GetValue(free),
                LongestUnusedImage = parsed.GetValue(unused) is { } longest ? GoDuration.Parse(longest).Value : null,
                ElectionTimeout = parsed.GetValue(election) is { } timeout ? GoDuration.Parse(timeout).Value : null,
                DnsHook = parsed.GetValue(dnsHook) is { Length: > 0 } hook ? Path.GetFullPath(hook) : "",
                BridgeSubnet = parsed.GetValue(bridge),
                MetricsAddress = parsed.GetValue(metrics)!,
                SocketGroup = parsed.GetValue(group) is { Length: > 0 } name ? UserGroups.Find(name) : null,
                DockerSocket = parsed.GetValue(docker) is { Length: > 0 } path ? Path.GetFullPath(path) : null,
                DockerAddress = parsed.GetValue(dockerAddress)!,
                DashboardAddress = parsed.GetValue(dashboard)!,
                WebhookAddress = parsed.GetValue(webhook)!,
            },
            ct));
        return command;
    }

    private static IEnumerable<string> AllowedOf(IEnumerable<string> given) =>
        given.SelectMany(static names => names.Split(',')).Distinct().Order(StringComparer.Ordinal);
}
