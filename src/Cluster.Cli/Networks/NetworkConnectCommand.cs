using Cluster.Api.V1;
using Cluster.Cli.Containers;

namespace Cluster.Cli.Networks;

/// <summary>
/// <c>network connect</c> and <c>network disconnect</c>: attach a standalone container to a network, or detach it.
/// </summary>
internal sealed class NetworkConnectCommand : CliCommand
{
    private readonly bool _isConnected;
    private readonly Option<string[]>? _aliases;
    private readonly Option<string>? _address;
    private readonly Argument<string> _network;
    private readonly Argument<string> _container;

    private NetworkConnectCommand(CliContext context, bool isConnected, string name, string description)
        : base(context, name, description)
    {
        _isConnected = isConnected;
        _network = One("NETWORK", "A network on this machine, or a cluster network that was created with --attachable");
        _container = One(ContainerText.Argument, ContainerText.Form);
        if (!isConnected)
        {
            NotNeededSince("a container can always be disconnected", "--force", "-f");
            return;
        }

        _aliases = Texts("--alias", "Alias for the container on this network");
        _address = Text("--ip", "IPv4 address on this network (default: the next free one); on cluster networks the managers choose it");
        NotBuilt("--driver-opt", "--gw-priority", "--ip6", "--link", "--link-local-ip");
    }

    public static NetworkConnectCommand Connect(CliContext context) => new(
        context, isConnected: true, "connect",
        "Connect a container on this machine to a network; for services use 'service update --network-add'");

    public static NetworkConnectCommand Disconnect(CliContext context) => new(
        context, isConnected: false, "disconnect",
        "Disconnect a container on this machine from a network; for services use 'service update --network-rm'");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string network = flags.GetRequiredValue(_network), container = flags.GetRequiredValue(_container);
        if (_isConnected)
        {
            NetworkAttachment attachment = new() { Name = network, Aliases = { flags.GetValue(_aliases!) ?? [] } };
            ConnectContainerRequest request = new() { Container = container, Network = attachment, Address = flags.GetValue(_address!) ?? "" };
            await daemon.CallAsync(() => daemon.LocalNetworks.ConnectContainerAsync(request, daemon.Soon(ct)));
        }
        else
        {
            DisconnectContainerRequest request = new() { Container = container, Network = network };
            await daemon.CallAsync(() => daemon.LocalNetworks.DisconnectContainerAsync(request, daemon.Soon(ct)));
        }
    }
}
