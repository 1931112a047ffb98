using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for the container's host name and name resolution.</summary>
internal sealed class NameFlags : SpecFlags
{
    private readonly Option<string> _hostname;
    private readonly ListFlag _hosts;
    private readonly ListFlag _dns;
    private readonly ListFlag _dnsOptions;
    private readonly ListFlag _dnsSearch;

    public NameFlags(bool isUpdate)
        : base(isUpdate)
    {
        _hostname = Text("--hostname", "Host name; {{.Task.Slot}} and similar placeholders are filled in for each task");
        _hosts = List("--host", "Add an entry to /etc/hosts, name:address", "host entry", "its name");
        _dns = List("--dns", "DNS server", "DNS server", "its address");
        _dnsOptions = List("--dns-option", "DNS option for resolv.conf", "DNS option", "as it was given");
        _dnsSearch = List(
            "--dns-search", "DNS search domain; Alpine images also need --dns-option ndots:1", "DNS search domain",
            "as it was given");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        ContainerSpec container = spec.Container;
        return spec with
        {
            Container = container with
            {
                Hostname = TextOr(flags, _hostname, container.Hostname),
                Hosts = _hosts.Apply(flags, container.Hosts, _hosts.Added(flags), text => text, (line, name) => line == name
                    || line.StartsWith(name + ":", StringComparison.Ordinal)),
                Dns = container.Dns with
                {
                    Servers = _dns.Apply(flags, container.Dns.Servers),
                    Options = _dnsOptions.Apply(flags, container.Dns.Options),
                    Search = _dnsSearch.Apply(flags, container.Dns.Search),
                },
            },
        };
    }
}
