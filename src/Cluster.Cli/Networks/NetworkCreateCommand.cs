using Cluster.Api.V1;
using Cluster.Model.Validation;
using NetworkSpec = Cluster.Model.Specs.NetworkSpec;

namespace Cluster.Cli.Networks;

/// <summary><c>network create</c>: creates a network and prints its id.</summary>
internal sealed class NetworkCreateCommand : CliCommand
{
    private readonly Option<string> _driver;
    private readonly Option<bool> _ipv6;
    private readonly Option<string[]> _subnets;
    private readonly Option<string> _gateway;
    private readonly Option<string> _ipRange;
    private readonly Option<string[]> _auxiliaryAddresses;
    private readonly Option<bool> _internal;
    private readonly Option<bool> _attachable;
    private readonly Option<string[]> _options;
    private readonly Option<string[]> _labels;
    private readonly Argument<string> _name;

    public NetworkCreateCommand(CliContext context)
        : base(
            context,
            "create",
            "Create an overlay network, on which services reach each other by name: cluster network create back; "
                + "with '--driver bridge' a local network, for 'cluster run --network'")
    {
        _driver = Text("--driver", $"{NetworkJson.Driver} (default), or {NetworkJson.LocalDriver}: on this machine only", "-d");
        _ipv6 = Switch("--ipv6", "Enable IPv6 in addition to IPv4");
        _subnets = Texts("--subnet", "Subnet in CIDR format, such as 10.0.1.0/24 (default: the next free subnet); with --ipv6 also fd00:1::/64");
        _gateway = Text("--gateway", "Gateway address, which no task or service gets (default: the subnet's first address)");
        _ipRange = Text("--ip-range", "Range from which tasks and services get addresses, such as 10.0.1.128/25 (default: the whole subnet)");
        _auxiliaryAddresses = Texts("--aux-address", "Auxiliary address to exclude from allocation, such as router=10.0.1.254");
        _internal = Switch(
            "--internal", "Containers that are only on internal networks cannot reach outside hosts or the nodes; published ports still work");
        _options = Texts(
            "--opt", "encrypted: WireGuard between nodes; mtu=BYTES: maximum packet size (default: based on the link between nodes)", "-o");
        _labels = Texts("--label", "Set a label, key=value");
        _name = One("NAME", "Name of the network");
        _attachable = Switch("--attachable", "Allow standalone containers to connect, with 'cluster run --network NAME'");
        NotBuilt("--config-from", "--config-only", "--ipam-driver", "--ipam-opt", "--ipv4", "--scope");
        NotBuiltSince("the cluster creates the ingress network itself", "--ingress");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string driver = flags.GetValue(_driver) ?? NetworkJson.Driver;
        bool isLocal = driver == NetworkJson.LocalDriver;
        if (driver != NetworkJson.Driver && !isLocal)
        {
            throw new CliException($"unknown --driver '{driver}': {NetworkJson.Driver} creates a cluster network, "
                + $"{NetworkJson.LocalDriver} a local one");
        }

        NetworkSpec spec = new()
        {
            Name = flags.GetRequiredValue(_name),
            Labels = LabelSyntax.Parse(flags.GetValue(_labels) ?? []).OrFail(),
            IsDualStack = flags.GetValue(_ipv6),
            Gateway = AddressSyntax.Address(flags.GetValue(_gateway) ?? "").OrFail(_gateway),
            IpRange = AddressSyntax.Range(flags.GetValue(_ipRange) ?? "").OrFail(_ipRange),
            AuxiliaryAddresses =
                [.. (flags.GetValue(_auxiliaryAddresses) ?? []).Select(text => AddressSyntax.Auxiliary(text).OrFail(_auxiliaryAddresses))],
            IsInternal = flags.GetValue(_internal),
            IsAttachable = flags.GetValue(_attachable),
        };
        foreach (string subnet in flags.GetValue(_subnets) ?? []) spec = SubnetSyntax.Add(spec, subnet).OrFail(_subnets);
        spec = NetworkOptionSyntax.Apply(spec, flags.GetValue(_options) ?? []).OrFail();
        if (NetworkSpecValidator.Validate(spec) is { } error) throw new CliException(error.Message);
        if (isLocal)
        {
            CreateLocalNetworkRequest request = new() { Spec = spec.ToProto() };
            LocalNetworkResponse made = await daemon.CallAsync(() => daemon.LocalNetworks.CreateLocalNetworkAsync(request, daemon.Soon(ct)));
            await Output.WriteLineAsync(made.Network.Id);
            return;
        }

        CreateNetworkResponse response = await daemon.ChangeAsync(
            id => daemon.Control.CreateNetworkAsync(new CreateNetworkRequest { RequestId = id, Spec = spec.ToProto() }, daemon.Soon(ct)), ct);
        await Output.WriteLineAsync(response.Network.Id);
        if (!spec.Subnet.IsNone) await WarnOfOverlapAsync(spec.Subnet, daemon, ct);
    }

    /// <summary>A given subnet is not refused: its containers may never need the hosts that it hides.</summary>
    private async Task WarnOfOverlapAsync(Model.Addresses.Subnet subnet, DaemonConnection daemon, CancellationToken ct)
    {
        foreach (Node node in await daemon.ListNodesAsync(ct))
        {
            Model.Addresses.Subnet routed = node.ToModel().Description.RoutedSubnets.FirstOrDefault(subnet.Overlaps);
            if (routed.IsNone) continue;
            await Context.Error.WriteLineAsync(
                $"warning: {subnet} overlaps {routed}, to which node {node.Spec.Name} has a route: "
                    + "containers on this network cannot reach hosts there in the overlapping range");
            return;
        }
    }
}
