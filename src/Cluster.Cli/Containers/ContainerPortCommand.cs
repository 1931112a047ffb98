using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Cluster.Model.Specs;
using LocalPort = Cluster.Api.V1.LocalPort;

namespace Cluster.Cli.Containers;

/// <summary><c>port</c>: lists a standalone container's published ports.</summary>
internal sealed class ContainerPortCommand : CliCommand
{
    private readonly Argument<string> _container;
    private readonly Argument<string?> _port;

    public ContainerPortCommand(CliContext context)
        : base(context, "port", "List the port mappings of a container on this machine")
    {
        FormatsReport("{{.PublishedPort}}");
        _container = One(ContainerText.Argument, ContainerText.Form);
        _port = Added(new Argument<string?>("PORT")
        {
            Description = "Show only this container port, such as 80 or 53/udp (default: all)", Arity = ArgumentArity.ZeroOrOne,
        });
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        LocalContainer container = await daemon.FindContainerAsync(flags.GetRequiredValue(_container), ct);
        IEnumerable<LocalPort> open = container.Status.State == LocalContainerState.Running ? container.Spec.Ports : [];
        if (flags.GetValue(_port) is not { } text)
        {
            foreach (LocalPort port in open) await Report.WriteAsync(ToJson(port), $"{NameOf(port)} -> {AddressOf(port)}");
            return;
        }

        string wanted = text.Contains('/', StringComparison.Ordinal) ? text.ToLowerInvariant() : text + "/tcp";
        LocalPort[] found = [.. open.Where(port => NameOf(port) == wanted)];
        if (found.Length == 0) throw new CliException($"no port {wanted} of {container.Spec.Name} is published");
        foreach (LocalPort port in found) await Report.WriteAsync(ToJson(port), AddressOf(port));
    }

    private static JsonObject ToJson(LocalPort port) => new()
    {
        ["TargetPort"] = port.TargetPort,
        ["Protocol"] = ProtocolOf(port),
        ["Address"] = LocalContainerText.AddressOf(port),
        ["PublishedPort"] = port.PublishedPort,
    };

    private static string NameOf(LocalPort port) => $"{port.TargetPort}/{ProtocolOf(port)}";

    private static string ProtocolOf(LocalPort port) => PortSyntax.Name(port.Protocol.ToModel("protocol"));

    private static string AddressOf(LocalPort port) => $"{LocalContainerText.AddressOf(port)}:{port.PublishedPort}";
}
