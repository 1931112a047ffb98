using Cluster.Api.V1;
using Cluster.Client.Tasks;
using Cluster.Model.Ids;
using Cluster.Model.Objects;

namespace Cluster.Cli.Tasks;

/// <summary>The flags that <c>service ps</c>, <c>stack ps</c>, <c>node ps</c> and <c>task ls</c> share.</summary>
internal abstract class TaskListCommand : CliCommand
{
    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _noResolve;
    private readonly Option<bool> _noTrunc;
    private readonly Option<bool> _quiet;

    protected TaskListCommand(CliContext context, string description, string name = "ps", params string[] aliases)
        : base(context, name, description, aliases)
    {
        _filter = Texts("--filter", "Show only tasks with key=value: id, name, label, node, desired-state (running, shutdown, accepted)", "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Node}} {{.CurrentState}}'");
        _noResolve = Switch("--no-resolve", "Show ids instead of names");
        _noTrunc = Switch("--no-trunc", "Do not truncate ids and errors");
        _quiet = Switch("--quiet", "Print only ids", "-q");
    }

    protected TaskTableFlags TableOf(ParseResult flags) => new(
        ListFilter.Parse(flags.GetValue(_filter) ?? [], "id", "name", "label", "node", "desired-state")
            .Only("desired-state", "running", "shutdown", "accepted"),
        flags.GetValue(_format),
        flags.GetValue(_noResolve),
        flags.GetValue(_noTrunc),
        flags.GetValue(_quiet));
}

/// <summary><c>task ls</c>: lists the tasks of all services.</summary>
internal sealed class AllTasksCommand : TaskListCommand
{
    public AllTasksCommand(CliContext context)
        : base(context, "List the tasks of all services, with their nodes, states and errors", "ls", "list", "ps")
    {
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        TaskTableFlags table = TableOf(flags);
        Dictionary<ServiceId, ServiceRecord> services = (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel())
            .ToDictionary(static service => service.Id);
        List<(ServiceRecord, TaskRecord)> tasks = [];
        foreach (TaskRecord task in await daemon.ListTasksAsync("", "", ct))
            if (services.TryGetValue(task.ServiceId, out ServiceRecord? service)) tasks.Add((service, task));
        await new TaskTable(daemon, Context.Time).WriteAsync(Output, tasks, table, ct);
    }
}

/// <summary><c>task inspect</c>: shows the details of tasks.</summary>
internal sealed class TaskInspectCommand : CliCommand
{
    private readonly Option<string> _format;
    private readonly Argument<string[]> _tasks;

    public TaskInspectCommand(CliContext context)
        : base(context, "inspect", "Show detailed information about tasks")
    {
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Status.State}}'", "-f");
        _tasks = OneOrMore("TASK", "Task id or id prefix, as shown by 'cluster service ps'");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<JsonObject> tasks = [];
        foreach (string id in flags.GetRequiredValue(_tasks))
        {
            GetTaskRequest request = new() { Task = id };
            GetTaskResponse response = await daemon.CallAsync(() => daemon.Control.GetTaskAsync(request, daemon.Soon(ct)));
            tasks.Add(TaskJson.Of(response.Task.ToModel(), response.Template?.ToModel()));
        }

        await InspectFormat.WriteAsync(Output, flags.GetValue(_format), tasks);
    }
}

/// <summary>
/// <c>task top</c>: lists the processes in a task's container, without needing any program in its image.
/// </summary>
internal sealed class TaskTopCommand : CliCommand
{
    private readonly Argument<string> _task;

    public TaskTopCommand(CliContext context)
        : base(context, "top", "Show the processes in the container of a task, on any node")
    {
        FormatsReport(ProcessList.Example);
        _task = One("TASK", ExecCall.TaskForm);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        try
        {
            ExitCode = await ProcessList.WriteAsync(Context, Report, daemon, new(IsLocal: false, flags.GetRequiredValue(_task)), ct);
        }
        catch (Grpc.Core.RpcException e) when (e.StatusCode == Grpc.Core.StatusCode.PermissionDenied && daemon.IsRemote)
        {
            throw new CliException("'task top' needs an operator's certificate, because the command lines of processes can contain secrets");
        }
    }
}
