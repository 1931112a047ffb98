using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Cli.Networks;

/// <summary><c>network ls</c>: lists networks.</summary>
internal sealed class NetworkListCommand : CliCommand
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "NETWORK ID"), new("Name", "NAME"), new("Driver", "DRIVER"), new("Scope", "SCOPE"), new("Subnet", "SUBNET"),
            new("IPv6", "IPV6"), new("Labels", "LABELS"), new("CreatedAt", "CREATED AT"),
        ],
        "{{.ID}}\t{{.Name}}\t{{.Driver}}\t{{.Scope}}");

    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;
    private readonly Option<bool> _full;

    public NetworkListCommand(CliContext context)
        : base(context, "ls", "List overlay networks, and the networks of this machine", "list")
    {
        _filter = Texts(
            "--filter",
            "Show only networks with key=value: id, name (a pattern, such as ^web$), label, driver, scope, "
                + "type (custom, or builtin for the ingress network), dangling (true: not used by any service or local container)",
            "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Subnet}}'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
        _full = Switch("--no-trunc", "Do not truncate ids");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "dangling", "driver", "id", "label", "name", "scope", "type")
            .WithPatterns("name").Only("dangling", "true", "false", "1", "0").Only("type", "custom", "builtin");
        IReadOnlyList<NetworkRecord> networks = await daemon.ListAllNetworksAsync(Context.Error, ct);
        IReadOnlySet<string> used = filter.Of("dangling").Count == 0 ? new HashSet<string>() : await daemon.ListUsedNetworksAsync(networks, ct);
        IEnumerable<JsonObject> rows = networks
            .Where(network => IsWanted(network, filter)
                && filter.Allows("dangling", value => (value.ToLowerInvariant() is "true" or "1") != used.Contains(network.Id.ToString())))
            .OrderBy(network => network.Spec.Name, StringComparer.Ordinal)
            .Select(network => Row(network, flags.GetValue(_full)));
        await Format.WriteAsync(Output, flags.GetValue(_format), flags.GetValue(_quiet), rows);
    }

    private static bool IsWanted(NetworkRecord network, ListFilter filter) =>
        filter.Allows("id", prefix => network.Id.ToString().StartsWith(prefix, StringComparison.Ordinal))
        && filter.AllowsPattern("name", network.Spec.Name)
        && filter.Allows("driver", driver => driver == NetworkJson.DriverOf(network))
        && filter.Allows("scope", scope => scope == NetworkJson.ScopeOf(network))
        && filter.Allows("type", type => type.Equals(network.IsIngress ? "builtin" : "custom", StringComparison.OrdinalIgnoreCase))
        && filter.AllowsLabels("label", network.Spec.Labels);

    private static JsonObject Row(NetworkRecord network, bool isFull) => new()
    {
        ["ID"] = isFull ? network.Id.ToString() : HumanText.ShortId(network.Id.ToString()),
        ["Name"] = network.Spec.Name,
        ["Driver"] = NetworkJson.DriverOf(network),
        ["Scope"] = NetworkJson.ScopeOf(network),
        ["Subnet"] = network.Subnet.ToString(),
        ["IPv6"] = !network.Ipv6Subnet.IsNone,
        ["Labels"] = HumanText.Labels(network.Spec.Labels),
        ["CreatedAt"] = HumanText.Rfc3339(network.Meta.CreatedAt),
    };
}

/// <summary>
/// <c>network inspect</c>: shows a network's details and, with <c>--verbose</c>, its endpoints and their addresses.
/// </summary>
internal sealed class NetworkInspectCommand : CliCommand
{
    private readonly Option<string> _format;
    private readonly Option<bool> _verbose;
    private readonly Argument<string[]> _networks;

    public NetworkInspectCommand(CliContext context)
        : base(context, "inspect", "Show detailed information about networks")
    {
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Name}}'", "-f");
        _verbose = Switch("--verbose", "Also show the services and other containers on the network, and the addresses of their tasks", "-v");
        _networks = OneOrMore("NETWORK", "Network name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<JsonObject> networks = [];
        foreach (string name in flags.GetRequiredValue(_networks))
        {
            NetworkRecord network = await daemon.FindNetworkAsync(name, ct);
            JsonObject json = NetworkJson.Of(network);
            if (network.IsLocal) json["Containers"] = NetworkJson.ContainersOn(network, await daemon.ListContainersAsync(ct));
            else if (flags.GetValue(_verbose))
            {
                json["Services"] = await ServicesAsync(daemon, network, ct);
                json["Containers"] = NetworkJson.ContainersOn(network, await daemon.ListNodesAsync(ct));
            }

            networks.Add(json);
        }

        await InspectFormat.WriteAsync(Output, flags.GetValue(_format), networks);
    }

    private static async Task<JsonObject> ServicesAsync(DaemonConnection daemon, NetworkRecord network, CancellationToken ct)
    {
        JsonObject json = [];
        foreach (ServiceRecord service in (await daemon.ListServicesAsync(ct)).Select(row => row.Service.ToModel())
            .OrderBy(service => service.Spec.Name, StringComparer.Ordinal))
        {
            if (NetworkJson.HasOn(network, service))
                json[service.Spec.Name] = NetworkJson.Of(network, service, await daemon.ListTasksAsync(service.Id.ToString(), "", ct));
        }

        return json;
    }
}

/// <summary><c>network rm</c>: removes networks that no service or standalone container uses.</summary>
internal sealed class NetworkRemoveCommand : CliCommand
{
    private readonly Option<bool> _force;
    private readonly Argument<string[]> _networks;

    public NetworkRemoveCommand(CliContext context)
        : base(context, "rm", "Remove unused networks", "remove")
    {
        _force = Switch("--force", "Do not fail if a network does not exist", "-f");
        _networks = OneOrMore("NETWORK", "Network name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        await ForEachAsync(flags.GetRequiredValue(_networks), RemoveAsync, ct);

        async Task RemoveAsync(string name)
        {
            try
            {
                await daemon.RemoveNetworkAsync(await daemon.FindNetworkAsync(name, ct), ct);
                await Output.WriteLineAsync(name);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.NotFound && flags.GetValue(_force))
            {
                // This is the requested outcome.
            }
        }
    }
}

/// <summary>
/// <c>network prune</c>: removes unused networks. The managers check whether each is unused when they remove it.
/// </summary>
internal sealed class NetworkPruneCommand : CliCommand
{
    private readonly Option<bool> _force;
    private readonly Option<string[]> _filter;

    public NetworkPruneCommand(CliContext context)
        : base(context, "prune", "Remove all unused cluster and local networks")
    {
        _force = Added(ConfirmationFlag.OfDocker());
        _filter = Texts(
            "--filter",
            "Only networks with label=KEY[=VALUE], without label!=KEY[=VALUE], or created before until=TIME, such as until=24h (a day ago)");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "label", "label!", "until");
        NetworkRecord[] present = [.. (await daemon.ListAllNetworksAsync(TextWriter.Null, ct)).Where(network => IsWanted(network, filter))];
        IReadOnlySet<string> used = await daemon.ListUsedNetworksAsync(present, ct);
        NetworkRecord[] networks = [.. present.Where(network => !used.Contains(network.Id.ToString()))
            .OrderBy(network => network.Spec.Name, StringComparer.Ordinal)];
        if (networks.Length == 0) return;
        string names = string.Join(", ", networks.Select(network => network.Spec.Name));
        if (!flags.GetValue(_force)) await Confirmation.AskAsync(Context, $"This removes these unused networks: {names}. Continue?", ct);
        Dictionary<string, NetworkRecord> byId = networks.ToDictionary(network => network.Id.ToString());
        bool isFirst = true;
        await ForEachAsync(byId.Keys, async id =>
        {
            if (!await TryRemoveAsync(byId[id], daemon, ct)) return;
            if (isFirst) await Output.WriteLineAsync("Deleted Networks:");
            isFirst = false;
            await Output.WriteLineAsync(byId[id].Spec.Name);
        }, ct);
    }

    private bool IsWanted(NetworkRecord network, ListFilter filter) =>
        !network.IsIngress && filter.AllowsLabels("label", network.Spec.Labels) && filter.AllowsLabelsWithout("label!", network.Spec.Labels)
        && filter.Allows("until", time => network.Meta.CreatedAt < PointInTime.Parse("--filter until", time, Context.Time));

    /// <summary>Returns false if the network is in use or was already removed.</summary>
    private static async Task<bool> TryRemoveAsync(NetworkRecord network, DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            await daemon.RemoveNetworkAsync(network, ct);
            return true;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.NotFound)
        {
            return false;
        }
    }
}

/// <summary><c>network verify</c>: checks this machine only, because each has its own kernel.</summary>
internal sealed class NetworkVerifyCommand : CliCommand
{
    /// <summary>The call may be queued, because a node changes one task's network at a time.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    public NetworkVerifyCommand(CliContext context)
        : base(
            context, "verify", "Check this node's kernel configuration for networks and published ports, repair it, and "
                + "report other firewalls that block traffic (exit code 1)") => FormatsReport("{{json .Obstacles}}");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        VerifyNetworksResponse response =
            await daemon.CallAsync(
                () => daemon.Node.VerifyNetworksAsync(new VerifyNetworksRequest(), deadline: daemon.Within(Timeout), cancellationToken: ct));
        string[] repaired = [.. response.Differences.Where(static line => NetworkObstacle.FromLine(line) is null)];
        NetworkObstacle[] obstacles = [.. response.Differences.Select(NetworkObstacle.FromLine).OfType<NetworkObstacle>()];
        if (obstacles.Any(static obstacle => obstacle.BlocksTraffic)) ExitCode = 1;
        string summary = repaired.Length switch
        {
            0 when obstacles.Length > 0 => "No other differences found. This node cannot remove these obstacles itself.",
            0 => "No differences found: this node's kernel is configured correctly.",
            1 => "1 difference was repaired.",
            int count => $"{count} differences were repaired.",
        };
        JsonObject json = new() { ["Repaired"] = JsonText.Of(repaired), ["Obstacles"] = new JsonArray([.. obstacles.Select(ToJson)]) };
        await Report.WriteAsync(json, response.Differences.Append(summary));
    }

    private static JsonObject ToJson(NetworkObstacle obstacle) =>
        new() { ["Description"] = obstacle.Description, ["BlocksTraffic"] = obstacle.BlocksTraffic };
}
