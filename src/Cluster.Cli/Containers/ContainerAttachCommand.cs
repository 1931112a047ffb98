using Cluster.Api.V1;
using Cluster.Cli.Terminals;

namespace Cluster.Cli.Containers;

/// <summary><c>attach</c>: attaches to a running standalone container.</summary>
internal sealed class ContainerAttachCommand : CliCommand
{
    private readonly Argument<string> _container;
    private readonly Option<bool> _noInput;

    public ContainerAttachCommand(CliContext context)
        : base(
            context, "attach",
            "Attach this terminal to a container on this machine until it exits. If the container has a "
                + "TTY, Ctrl-P Ctrl-Q detaches and leaves it running")
    {
        _container = One(ContainerText.Argument, ContainerText.Form);
        _noInput = Switch("--no-stdin", "Do not attach standard input");
        NotBuiltSince("Ctrl-P Ctrl-Q detaches from a container that has a terminal", "--detach-keys");
        NotBuiltSince("Ctrl-C always stops the container; 'cluster logs -f' only follows its logs", "--sig-proxy");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        LocalContainer container = await daemon.FindContainerAsync(flags.GetRequiredValue(_container), ct);
        if (container.Status.State != LocalContainerState.Running)
            throw new CliException($"{container.Spec.Name} is not running: 'cluster start' starts it, and 'cluster logs' shows its output");
        bool isInteractive = container.Spec.Interactive && !flags.GetValue(_noInput);
        using TypedInput typed = new(Context, isInteractive, isInteractive && container.Spec.Container.Tty, canLeave: true);
        ExitCode = await ContainerScreen.ShowAsync(Context, daemon, container.Id, typed, static () => Task.CompletedTask, ct);
    }
}
