using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Cluster.Cli.Services.Flags;
using Cluster.Cli.Terminals;
using Cluster.Client.Tasks;

namespace Cluster.Cli.Tasks;

/// <summary>
/// <c>task exec</c> and <c>exec</c>: run a command in a task's container on any node, or in a standalone container, and
/// exit with its exit code.
/// </summary>
internal sealed class TaskExecCommand : CliCommand
{
    private readonly bool _isLocal;
    private readonly Option<bool> _interactive;
    private readonly Option<bool> _tty;
    private readonly Option<string> _user;
    private readonly Option<string> _directory;
    private readonly Option<string[]> _env;
    private readonly Option<string[]> _envFile;
    private readonly Option<bool>? _detach;
    private readonly Argument<string> _task;
    private readonly Argument<string[]> _command;

    private TaskExecCommand(CliContext context, bool isLocal, string description, string name, string form)
        : base(context, "exec", description)
    {
        _isLocal = isLocal;
        _interactive = Switch("--interactive", "Attach standard input", "-i");
        _tty = Switch("--tty", "Allocate a TTY and attach this terminal", "-t");
        _user = Text("--user", "Run as USER[:GROUP] instead of the container's user", "-u");
        _directory = Text("--workdir", "Working directory for the command", "-w");
        _env = Texts("--env", "Set an environment variable, NAME=VALUE; can be repeated", "-e");
        _envFile = Texts("--env-file", "Read environment variables from a file, one per line");
        _task = One(name, form);
        _command = OneOrMore("COMMAND [ARG...]", "Command to run, such as sh");
        _command.CaptureRemainingTokens = true;
        NotBuiltSince("the command has this terminal until it ends", "--detach-keys");
        if (isLocal) _detach = Switch("--detach", "Run the command in the background", "-d");
        else NotBuiltSince("a command ends when its client exits; use a service or a job for background work", "--detach", "-d");
        NotBuiltSince("a command has the privileges of its container: 'cluster service update --cap-add' adds more", "--privileged");
    }

    public static TaskExecCommand OfTasks(CliContext context) =>
        new(context, isLocal: false, "Run a command in the container of a task, on any node", "TASK", ExecCall.TaskForm);

    public static TaskExecCommand OfContainers(CliContext context) =>
        new(
            context, isLocal: true, "Run a command in a container on this machine, or in a cluster task", ContainerText.OrTask,
            ContainerText.OrTaskForm);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        bool isDetached = _detach is not null && flags.GetValue(_detach), hasTerminal = flags.GetValue(_tty);
        string name = flags.GetRequiredValue(_task);
        ExecTarget place = _isLocal ? await ExecTarget.FindAsync(daemon, name, ct) : new ExecTarget(IsLocal: false, name);
        if (isDetached && !place.IsLocal) throw new CliException($"--detach is for containers on this machine, and {name} is not one: leave it out");
        using TypedInput typed = new(Context, flags.GetValue(_interactive) && !isDetached, hasTerminal && !isDetached);
        ExecStart start = new()
        {
            TaskId = place.Id,
            Command = { flags.GetRequiredValue(_command) },
            Env = { (flags.GetValue(_envFile) ?? []).SelectMany(ProcessFlags.ReadEnvironment).Concat(flags.GetValue(_env) ?? []).Select(Variable) },
            User = flags.GetValue(_user) ?? "",
            WorkingDirectory = flags.GetValue(_directory) ?? "",
            Interactive = flags.GetValue(_interactive) && !isDetached,
            Terminal = isDetached && hasTerminal ? TypedInput.UsualSize : typed.Size,
        };
        if (isDetached)
        {
            await ExecCall.LeaveAsync(daemon, start, ct);
            return;
        }

        ExitCode = await ExecCall.RunAsync(Context, daemon, place.IsLocal, start, typed.Feed, ct);
    }

    private static string Variable(string text) =>
        text.IndexOf('=', StringComparison.Ordinal) > 0 ? text : throw new CliException($"--env '{text}' is not NAME=VALUE");
}
