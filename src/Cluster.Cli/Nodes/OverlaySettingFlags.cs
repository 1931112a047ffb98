using Cluster.Api.V1;
using OverlaySettings = Cluster.Model.Specs.OverlaySettings;

namespace Cluster.Cli.Nodes;

/// <summary>The flags for a new cluster's permanent overlay network settings.</summary>
internal sealed class OverlaySettingFlags
{
    private readonly Option<string[]> _pools = new("--default-addr-pool")
    {
        Description = "Address range for the subnets of new networks, such as 10.20.0.0/16; can be repeated (default: "
            + $"{string.Join(", ", OverlaySettings.Default.AddressPools)})",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<int?> _maskLength = new("--default-addr-pool-mask-length")
    {
        Description = $"Prefix length of these subnets (default: {OverlaySettings.Default.SubnetPrefixLength})",
    };
    private readonly Option<int?> _port = new("--data-path-port")
    {
        Description = $"UDP port for the traffic between containers of different nodes (default: {OverlaySettings.Default.DataPathPort})",
    };

    public OverlaySettingFlags(Command command)
    {
        foreach (Option option in All) command.Add(option);
    }

    public IReadOnlyList<Option> All => [_pools, _maskLength, _port];

    public void ApplyTo(ClusterSpec spec, ParseResult flags)
    {
        OverlaySettings settings = OverlaySettings.Default;
        if (flags.GetValue(_pools) is { Length: > 0 } pools)
        {
            settings = settings with
            {
                AddressPools = [.. pools.SelectMany(text => text.Split(',')).Select(text => AddressSyntax.Range(text.Trim()).OrFail(_pools))],
            };
        }

        if (flags.GetValue(_maskLength) is { } length) settings = settings with { SubnetPrefixLength = length };
        if (flags.GetValue(_port) is { } port) settings = settings with { DataPathPort = port };
        if (settings != OverlaySettings.Default) spec.Overlays = settings.ToProto();
    }
}
