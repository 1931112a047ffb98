using System.Globalization;
using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for a service's networks and published ports.</summary>
internal sealed class EndpointFlags : SpecFlags
{
    private readonly ListFlag _networks;
    private readonly ListFlag _ports;
    private readonly Option<string> _endpointMode;

    public EndpointFlags(bool isUpdate)
        : base(isUpdate)
    {
        _networks = List(
            "--network", "Network to connect to: NAME, or name=NAME,alias=OTHER-NAME; or bridge (default), host or none", "network", "its name");
        _ports = List(
            "--publish",
            "Publish a port on every node: 8080:80, or published=8080,target=80. An address, subnet or interface makes it private: "
                + "10.0.0.0/24:5432:5432, or address=eth1. The long form also takes allow=SUBNET (only these clients), "
                + "policy=local (only nodes that run a task accept connections), "
                + "affinity=client (a client's connections go to one task) and mode=host (only the node of each task)",
            "published port",
            "its port in the container",
            "-p");
        _endpointMode = Text(
            "--endpoint-mode", "How the service name resolves: vip, one address for all tasks (default), or dnsrr, the tasks' addresses");
    }

    public bool PublishesPorts(ParseResult flags) => _ports.Added(flags).Count > 0;

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        (NetworkMode mode, ValueList<NetworkAttachment> networks) = Networks(flags, spec);
        return spec with
        {
            Network = mode,
            Networks = networks,
            Ports = Ports(flags, spec),
            EndpointMode = ValueOr(flags, _endpointMode, spec.EndpointMode, text => PolicyNames.ParseEndpointMode(text).OrFail()),
        };
    }

    public override IEnumerable<string> NotesOn(ServiceSpec spec, ParseResult flags) =>
        AddedPorts(flags, spec).Except(WrittenPorts(flags)).Where(static port => port.Restriction is not null).Select(static port =>
            $"port {port.TargetPort} stays published {port.Restriction}; to replace all its options, also remove it with --publish-rm");

    private IEnumerable<PortSpec> WrittenPorts(ParseResult flags) => _ports.Added(flags).SelectMany(text => PortSyntax.Parse(text).OrFail());

    private PortSpec[] AddedPorts(ParseResult flags, ServiceSpec spec)
    {
        ILookup<string, PortSpec> staying = _ports.Apply(flags, spec.Ports, [], KeyOf, IsCalled).ToLookup(KeyOf);
        return [.. WrittenPorts(flags).SelectMany(port => PortAdditions.KeepRestrictions(port, [.. staying[KeyOf(port)]]))];
    }

    /// <summary>An added port replaces the one with its number, unless both have an address, and these differ.</summary>
    private ValueList<PortSpec> Ports(ParseResult flags, ServiceSpec spec)
    {
        PortSpec[] added = AddedPorts(flags, spec);
        HashSet<string> onAllAddresses = [.. spec.Ports.Concat(added).Where(static port => port.AddressText is null).Select(KeyOf)];
        return _ports.Apply(
            flags, spec.Ports, added, port => onAllAddresses.Contains(KeyOf(port)) ? KeyOf(port) : $"{KeyOf(port)} {port.AddressText}", IsCalled);
    }

    /// <summary>
    /// A port is identified by its published port, or by its target port if the published one is left open.
    /// </summary>
    private static string KeyOf(PortSpec port) =>
        port.PublishedPort > 0 ? $"{port.PublishedPort}/{port.Protocol}" : $"to {port.TargetPort}/{port.Protocol}";

    /// <summary>Matches by container port, as in Docker, or by the form in which the port was published.</summary>
    private static bool IsCalled(PortSpec port, string name)
    {
        string target = port.TargetPort.ToString(CultureInfo.InvariantCulture);
        string protocol = "/" + PortSyntax.Name(port.Protocol);
        string published = string.Create(CultureInfo.InvariantCulture, $"{port.PublishedPort}:{target}");
        if (name == target || name == target + protocol || name == published || name == published + protocol) return true;
        return PortSyntax.Parse(name).OrFail().Any(given => given.TargetPort == port.TargetPort && given.Protocol == port.Protocol
            && (given.PublishedPort == 0 || given.PublishedPort == port.PublishedPort)
            && HasAddressOf(port, given));
    }

    /// <summary>Released versions remove a public port that is named with 127.0.0.1, too.</summary>
    private static bool HasAddressOf(PortSpec port, PortSpec given) =>
        given.AddressText is null || given.AddressText == port.AddressText || (given.IsLoopbackOnly && port.IsPublic);

    private static NetworkMode? ModeOf(string name) => name switch
    {
        "bridge" => NetworkMode.Bridge,
        "host" => NetworkMode.Host,
        "none" => NetworkMode.None,
        _ => null,
    };

    private (NetworkMode Mode, ValueList<NetworkAttachment> Networks) Networks(ParseResult flags, ServiceSpec spec)
    {
        ILookup<bool, string> added = _networks.Added(flags).ToLookup(name => ModeOf(name) is not null);
        ILookup<bool, string> removed = _networks.Removed(flags).ToLookup(name => ModeOf(name) is not null);
        string[] modes = [.. added[true].Distinct(StringComparer.Ordinal)];
        if (modes.Length > 1) throw new CliException($"--network {modes[0]} and --network {modes[1]} cannot be combined");
        if (removed[true].FirstOrDefault(name => name == "bridge" || ModeOf(name) != spec.Network) is { } absent) throw _networks.Missing(absent);
        NetworkMode mode = modes.Length == 1 ? ModeOf(modes[0])!.Value : removed[true].Any() ? NetworkMode.Bridge : spec.Network;
        return (mode, _networks.Apply(
            spec.Networks,
            removed[false].Select(static text => text.Contains('=') ? NetworkAttachmentSyntax.Parse(text).OrFail().Name : text),
            added[false].Select(text => NetworkAttachmentSyntax.Parse(text).OrFail()),
            network => network.Name,
            (network, name) => network.Name == name || (!network.Id.IsNone && network.Id.ToString().StartsWith(name, StringComparison.Ordinal))));
    }
}
