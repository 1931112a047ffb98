using Cluster.Api.V1;
using Cluster.Cli.Tasks;
using Cluster.Client.Explanations;
using Cluster.Client.Services;
using Cluster.Client.Volumes;
using Cluster.Model.Objects;

namespace Cluster.Cli.Services;

/// <summary><c>service ls</c>: lists services.</summary>
internal sealed class ServiceListCommand : CliCommand
{
    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public ServiceListCommand(CliContext context)
        : base(context, "ls", "List services and their numbers of running tasks", "list")
    {
        _filter = Texts("--filter", "Show only services with key=value: id or name (prefix), label, mode", "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Name}} {{.Replicas}}'");
        _quiet = Switch("--quiet", "Print only ids", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ServiceTable.Filter(flags.GetValue(_filter) ?? []);
        await ServiceTable.WriteAsync(
            Output, await daemon.ListServiceSummariesAsync(ct), filter, flags.GetValue(_format), flags.GetValue(_quiet));
    }
}

/// <summary><c>service inspect</c>: shows the details of services.</summary>
internal sealed class ServiceInspectCommand : CliCommand
{
    private readonly Option<string> _format;
    private readonly Option<bool> _pretty;
    private readonly Argument<string[]> _services;

    public ServiceInspectCommand(CliContext context)
        : base(context, "inspect", "Show detailed information about services")
    {
        _format = Text("--format", "json, or a TEMPLATE such as '{{.Spec.Mode.Replicated.Replicas}}'", "-f");
        _pretty = Switch("--pretty", "Print human-readable text instead of JSON");
        _services = OneOrMore("SERVICE", "Service name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<ServiceRecord> services = [];
        foreach (string name in flags.GetRequiredValue(_services))
        {
            GetServiceResponse found = await daemon.GetServiceAsync(name, ct);
            services.Add(flags.GetValue(_pretty) ? found.ToModelInEffect() : found.Service.ToModel());
        }

        ClosedPorts closed = await ClosedPorts.ReadAsync(daemon, services, ct);
        if (!flags.GetValue(_pretty))
        {
            await InspectFormat.WriteAsync(Output, flags.GetValue(_format), [.. services.Select(service => closed.Show(service))]);
            return;
        }

        foreach (ServiceRecord service in services)
        {
            if (service != services[0]) await Output.WriteLineAsync();
            new ServiceText(Output, Context.Time, closed).Write(service);
        }
    }
}

/// <summary><c>service rm</c>: removes services; their containers stop in the background, or with <c>--wait</c> before it returns.</summary>
internal sealed class ServiceRemoveCommand : CliCommand
{
    private readonly Option<bool> _wait;
    private readonly Option<TimeSpan?> _timeout = TimeoutFlag.Create();
    private readonly Argument<string[]> _services;

    public ServiceRemoveCommand(CliContext context)
        : base(context, "rm", "Remove services and stop their tasks", "remove")
    {
        _wait = Switch("--wait", "Wait until their tasks have been removed");
        Add(_timeout);
        _services = OneOrMore("SERVICE", "Service name, id or id prefix");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<Service> removed = [];
        await ForEachAsync(flags.GetRequiredValue(_services), RemoveAsync, ct);
        await Output.FlushAsync(ct);
        if (!flags.GetValue(_wait)) return;
        string goesOn =
            $"stopping their tasks: 'cluster service ps {string.Join(' ', removed.Select(service => service.Spec.Name))}' shows what is left";
        await WaitTimeout.WaitAsync(Context, flags.GetValue(_timeout), goesOn, WaitAsync, ct);

        async Task RemoveAsync(string name)
        {
            Service service = (await daemon.GetServiceAsync(name, ct)).Service;
            RemoveServiceResponse response = await daemon.ChangeAsync(
                id => daemon.Control.RemoveServiceAsync(new RemoveServiceRequest { RequestId = id, ServiceId = service.Id }, daemon.Soon(ct)), ct);
            await daemon.WarnAsync(response.Warnings);
            await Output.WriteLineAsync(name);
            removed.Add(service);
        }

        async Task WaitAsync(CancellationToken ending)
        {
            foreach (Service service in removed) await Removal.WaitUntilGoneAsync(Context, () => daemon.GetServiceAsync(service.Id, ending), ending);
        }
    }
}

/// <summary>
/// <c>service ps</c>: lists the tasks of services, with each slot's newest task first and its history below.
/// </summary>
internal sealed class ServiceTasksCommand : TaskListCommand
{
    private readonly Argument<string[]> _services;
    private readonly Option<bool> _timeline;

    public ServiceTasksCommand(CliContext context)
        : base(context, "List the tasks of services, with their nodes, states and errors")
    {
        _services = OneOrMore("SERVICE", "Service name, id or id prefix");
        _timeline = Switch("--timeline", "Show a timeline of each task's lifecycle. " + TimelineTable.Help);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        TaskTableFlags table = TableOf(flags);
        List<(ServiceRecord, TaskRecord)> tasks = [];
        foreach (string name in flags.GetRequiredValue(_services))
        {
            ServiceRecord service = (await daemon.GetServiceAsync(name, ct)).Service.ToModel();
            tasks.AddRange((await daemon.ListTasksAsync(service.Id.ToString(), "", ct)).Select(task => (service, task)));
        }

        if (flags.GetValue(_timeline))
        {
            await TimelineTable.WriteAsync(Context, daemon, tasks, table, ct);
            return;
        }

        await new TaskTable(daemon, Context.Time).WriteAsync(Output, tasks, table, ct);
        if (!table.IsForPeople) return;
        await TroubleReport.WriteAsync(daemon, Context, tasks, ct);
        await Output.FlushAsync(ct);
        foreach (ServiceRecord service in tasks.Select(static task => task.Item1)
            .DistinctBy(static service => service.Id))
        {
            foreach (string line in await VolumeMoves.DescribeAsync(
                daemon, service, Context.Time.GetUtcNow(), ct))
                await Context.Error.WriteLineAsync(line);
        }
    }
}
