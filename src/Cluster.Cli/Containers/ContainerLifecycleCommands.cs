using Cluster.Api.V1;
using Cluster.Cli.Terminals;
using Cluster.Model.States;
using Grpc.Core;

namespace Cluster.Cli.Containers;

/// <summary><c>start</c>: starts standalone containers.</summary>
internal sealed class ContainerStartCommand : CliCommand
{
    private readonly Option<bool> _attach;
    private readonly Option<bool> _interactive;
    private readonly Argument<string[]> _containers;

    public ContainerStartCommand(CliContext context)
        : base(context, "start", "Start stopped or newly created containers on this machine; they keep their files")
    {
        _containers = OneOrMore(ContainerText.Argument, ContainerText.Form);
        _attach = Switch("--attach", "Attach to the container's output, and exit with its exit code", "-a");
        _interactive = Switch("--interactive", "Also attach standard input, if the container was created with --interactive", "-i");
        NotBuiltSince("Ctrl-P Ctrl-Q detaches from a container that has a terminal", "--detach-keys");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string[] containers = flags.GetRequiredValue(_containers);
        if (!flags.GetValue(_attach) && !flags.GetValue(_interactive))
        {
            await ForEachAsync(containers, async name =>
            {
                await ContainerStart.RunAsync(daemon, name, ct);
                await Output.WriteLineAsync(name);
            }, ct);
            return;
        }

        if (containers is not [var only]) throw new CliException("--attach works with one container: name only one");
        LocalContainer container = await daemon.FindContainerAsync(only, ct);
        bool isInteractive = flags.GetValue(_interactive) && container.Spec.Interactive;
        using TypedInput typed = new(Context, isInteractive, isInteractive && container.Spec.Container.Tty, canLeave: true);
        Func<Task> start = () => ContainerStart.RunAsync(daemon, container.Id, ct);
        ExitCode = await ContainerScreen.ShowAsync(Context, daemon, container.Id, typed, start, ct);
    }
}

/// <summary>Starts standalone containers.</summary>
internal static class ContainerStart
{
    /// <summary>
    /// Completes when the container is running. If it cannot start, the command exits as a shell would.
    /// </summary>
    public static async Task RunAsync(DaemonConnection daemon, string container, CancellationToken ct)
    {
        try
        {
            await daemon.CallAsync(
                () => daemon.Containers.StartContainerAsync(new StartContainerRequest { Container = container }, cancellationToken: ct));
        }
        catch (RpcException e) when (ProgramExit.OfFailedStart(e.Status.Detail) is { } exitCode)
        {
            throw new CliException(e.Status.Detail, exitCode);
        }
    }
}

/// <summary><c>stop</c> and <c>restart</c>: stop or restart standalone containers.</summary>
internal sealed class ContainerStopCommand : CliCommand
{
    private readonly bool _isRestart;
    private readonly Option<int?> _time;
    private readonly Argument<string[]> _containers;

    private ContainerStopCommand(CliContext context, bool isRestart, string name, string description)
        : base(context, name, description)
    {
        _isRestart = isRestart;
        _containers = OneOrMore(ContainerText.Argument, ContainerText.Form);
        _time = new Option<int?>("--time", "-t") { Description = "Seconds to wait before killing the container (default: "
            + "the container's setting, or 10)" };
        Add(_time);
    }

    public static ContainerStopCommand Stop(CliContext context) => new(context, isRestart: false, "stop", "Stop containers on this machine");

    public static ContainerStopCommand Restart(CliContext context) =>
        new(context, isRestart: true, "restart", "Restart containers on this machine");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await ForEachAsync(flags.GetRequiredValue(_containers), async name =>
        {
            StopContainerRequest stop = new() { Container = name };
            StartContainerRequest restart = new() { Container = name, Restart = true };
            if (flags.GetValue(_time) is { } seconds) stop.GraceTicks = restart.GraceTicks = TimeSpan.FromSeconds(seconds).Ticks;
            await daemon.CallAsync(() => _isRestart
                ? daemon.Containers.StartContainerAsync(restart, cancellationToken: ct)
                : daemon.Containers.StopContainerAsync(stop, cancellationToken: ct));
            await Output.WriteLineAsync(name);
        }, ct);
}

/// <summary><c>kill</c>: sends a signal to standalone containers.</summary>
internal sealed class ContainerKillCommand : CliCommand
{
    private readonly Option<string> _signal;
    private readonly Argument<string[]> _containers;

    public ContainerKillCommand(CliContext context)
        : base(context, "kill", "Kill containers on this machine, or send them another signal")
    {
        _containers = OneOrMore(ContainerText.Argument, ContainerText.Form);
        _signal = Text("--signal", "Signal to send, such as SIGHUP (default: SIGKILL)", "-s");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await ForEachAsync(flags.GetRequiredValue(_containers), async name =>
        {
            KillContainerRequest request = new() { Container = name, Signal = flags.GetValue(_signal) ?? "" };
            await daemon.CallAsync(() => daemon.Containers.KillContainerAsync(request, cancellationToken: ct));
            await Output.WriteLineAsync(name);
        }, ct);
}

/// <summary><c>pause</c> and <c>unpause</c>: suspend and resume standalone containers.</summary>
internal sealed class ContainerPauseCommand : CliCommand
{
    private readonly bool _resumes;
    private readonly Argument<string[]> _containers;

    private ContainerPauseCommand(CliContext context, bool resumes, string name, string description)
        : base(context, name, description) => (_resumes, _containers) = (resumes, OneOrMore(ContainerText.Argument, ContainerText.Form));

    public static ContainerPauseCommand Pause(CliContext context) =>
        new(context, resumes: false, "pause", "Pause all processes in containers on this machine, until 'unpause'");

    public static ContainerPauseCommand Unpause(CliContext context) =>
        new(context, resumes: true, "unpause", "Resume the processes of paused containers");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await ForEachAsync(flags.GetRequiredValue(_containers), async name =>
        {
            PauseContainerRequest request = new() { Container = name, Resume = _resumes };
            await daemon.CallAsync(() => daemon.Containers.PauseContainerAsync(request, daemon.Soon(ct)));
            await Output.WriteLineAsync(name);
        }, ct);
}

/// <summary><c>wait</c>: waits for standalone containers to exit.</summary>
internal sealed class ContainerWaitCommand : CliCommand
{
    private readonly Argument<string[]> _containers;

    public ContainerWaitCommand(CliContext context)
        : base(context, "wait", "Wait until containers on this machine have exited, and print their exit codes") =>
        _containers = OneOrMore(ContainerText.Argument, ContainerText.Form);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await ForEachAsync(flags.GetRequiredValue(_containers), async name =>
        {
            using AsyncServerStreamingCall<WaitContainerResponse> waiting =
                daemon.Containers.WaitContainer(new WaitContainerRequest { Container = name }, cancellationToken: ct);
            await foreach (WaitContainerResponse answer in waiting.ResponseStream.ReadAllAsync(ct))
                if (answer.Container is { } ended) await Output.WriteLineAsync($"{ended.Status.ExitCode}");
        }, ct);
}
