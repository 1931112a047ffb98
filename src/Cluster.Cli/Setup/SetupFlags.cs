using Cluster.Cli.Ssh;
using Cluster.Client.Ssh;
using Cluster.Setup;

namespace Cluster.Cli.Setup;

/// <summary>The flags that describe a node, which a setup over SSH reads for each host.</summary>
internal sealed record NodeFlags(
    Option<string> Name,
    Option<string> Advertise,
    Option<string> Listen,
    Option<string> DataPath
);

/// <summary>The flags that <c>node init</c> and <c>node add</c> share for hosts behind SSH.</summary>
internal sealed class SetupFlags
{
    private readonly NodeFlags _node;
    private readonly Option<string[]> _packages = SshFlags.CreatePackages();
    private readonly Option<string> _sudoPassword = SshFlags.CreateSudoPassword();
    private readonly Option<bool> _noFirewall = new("--no-firewall")
    {
        Description = "Do not run 'cluster firewall allow' on the hosts",
    };

    public SetupFlags(Command command, NodeFlags node)
    {
        _node = node;
        foreach (Option option in All)
        {
            command.Add(option);
        }
    }

    public IReadOnlyList<Option> All => [_packages, _sudoPassword, _noFirewall];

    public async Task<SetupOptions> ReadAsync(
        CliContext context,
        ParseResult flags,
        IReadOnlyList<SshAddress> hosts,
        CancellationToken ct
    )
    {
        Dictionary<SshAddress, string> names = ValuesOf(_node.Name);
        Dictionary<SshAddress, string> advertise = ValuesOf(_node.Advertise);
        Dictionary<SshAddress, string> listen = ValuesOf(_node.Listen);
        Dictionary<SshAddress, string> dataPath = ValuesOf(_node.DataPath);
        return new SetupOptions(
            [
                .. hosts.Select(host => new NodeSettings(
                    host,
                    names[host],
                    advertise[host],
                    listen[host],
                    dataPath[host]
                )),
            ],
            PackageSet.Find(flags.GetValue(_packages) ?? []),
            OpensFirewall: !flags.GetValue(_noFirewall),
            await SudoPassword.ReadAsync(context, flags.GetValue(_sudoPassword), ct)
        );

        Dictionary<SshAddress, string> ValuesOf(Option<string> flag) =>
            PerHostValue.Parse(flag.Name, flags.GetValue(flag), hosts);
    }
}
