using Cluster.Api.V1;
using Cluster.Client.Tasks;

namespace Cluster.Cli.Tasks;

/// <summary>
/// <c>task kill</c>: sends a signal to the container of a task. A task that ends by it is replaced as the restart
/// policy of its service says.
/// </summary>
internal sealed class TaskKillCommand : CliCommand
{
    private readonly Option<string> _signal;
    private readonly Argument<string> _task;

    public TaskKillCommand(CliContext context)
        : base(context, "kill", "Kill the container of a task on any node; its service starts another")
    {
        _signal = Text("--signal", "Signal to send, such as TERM or HUP (default: KILL)", "-s");
        _task = One("TASK", ExecCall.TaskForm);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ExecStart start = new()
        {
            TaskId = flags.GetRequiredValue(_task),
            Signal = flags.GetValue(_signal) is { Length: > 0 } signal ? signal : "KILL",
        };

        // An older node knows no signals here, and fails to run the empty command.
        if (await ExecCall.RunAsync(Context, daemon, isLocal: false, start, static _ => { }, ct) != 0)
            throw new CliException($"the node of task {start.TaskId} cannot send signals: upgrade its clusterd");
    }
}
