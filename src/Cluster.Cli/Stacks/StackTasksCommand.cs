using Cluster.Api.V1;
using Cluster.Cli.Tasks;
using Cluster.Client.Explanations;
using Cluster.Client.Stacks;
using Cluster.Model.Objects;

namespace Cluster.Cli.Stacks;

/// <summary><c>stack ps</c>: lists the tasks of all services of a stack.</summary>
internal sealed class StackTasksCommand : TaskListCommand
{
    private readonly Argument<string> _stack;

    public StackTasksCommand(CliContext context)
        : base(context, "List the tasks of a stack, with their nodes, states and errors") =>
        _stack = One("STACK", "Stack name, id or id prefix");

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        TaskTableFlags table = TableOf(flags);
        Stack stack = await daemon.GetStackAsync(flags.GetRequiredValue(_stack), ct);
        List<(ServiceRecord, TaskRecord)> tasks = [];
        foreach ((Service service, _) in await daemon.ListStackServicesAsync(stack, ct))
        {
            ServiceRecord record = service.ToModel();
            tasks.AddRange((await daemon.ListTasksAsync(service.Id, "", ct)).Select(task => (record, task)));
        }

        await new TaskTable(daemon, Context.Time).WriteAsync(Output, tasks, table, ct);
        if (table.IsForPeople) await TroubleReport.WriteAsync(daemon, Context, tasks, ct);
    }
}
