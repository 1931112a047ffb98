using Cluster.Api.V1;
using Cluster.Cli.Terminals;

namespace Cluster.Cli.Containers;

/// <summary>
/// <c>run</c>: runs a standalone container. Without <c>--detach</c> it shows the container's output and exits with its
/// exit code.
/// </summary>
internal sealed class ContainerRunCommand : NewContainerCommand
{
    private readonly Option<bool> _detach;

    public ContainerRunCommand(CliContext context)
        : base(context, "run", "Run a container on this machine; use 'cluster service create' for containers that the cluster keeps running") =>
        _detach = Switch("--detach", "Run the container in the background and print its id", "-d");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        bool isAttached = !flags.GetValue(_detach);
        LocalContainer container = await CreateAsync(flags, daemon, isAttached, isInputOnce: isAttached, ct);
        if (isAttached)
        {
            bool hasTerminal = IsInteractive(flags) && container.Spec.Container.Tty;
            using TypedInput typed = new(Context, IsInteractive(flags), hasTerminal, canLeave: true);
            Func<Task> start = () => ContainerStart.RunAsync(daemon, container.Id, ct);
            ExitCode = await ContainerScreen.ShowAsync(Context, daemon, container.Id, typed, start, ct);
            return;
        }

        await ContainerStart.RunAsync(daemon, container.Id, ct);
        await Output.WriteLineAsync(container.Id);
    }
}
