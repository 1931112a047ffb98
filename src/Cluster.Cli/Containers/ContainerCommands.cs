using Cluster.Api.V1;
using Cluster.Model.Time;
using Cluster.Model.Validation;
using Grpc.Core;
using Labels = Cluster.Model.Specs.Labels;

namespace Cluster.Cli.Containers;

/// <summary><c>ps</c>: lists standalone containers.</summary>
internal sealed class ContainerListCommand : CliCommand
{
    private const int ShortCommand = 20;

    private static readonly ListFormat Format = new(
        [
            new("ID", "CONTAINER ID"), new("Image", "IMAGE"), new("Command", "COMMAND"), new("CreatedAt", "CREATED AT"), new("RunningFor", "CREATED"),
            new("Status", "STATUS"), new("State", "STATE"), new("Ports", "PORTS"), new("Names", "NAMES"), new("Labels", "LABELS"),
            new("Size", "SIZE"),
        ],
        "{{.ID}}\t{{.Image}}\t{{.Command}}\t{{.RunningFor}}\t{{.Status}}\t{{.Ports}}\t{{.Names}}");

    private const string WithSizes =
        "table {{.ID}}\t{{.Image}}\t{{.Command}}\t{{.RunningFor}}\t{{.Status}}\t{{.Ports}}\t{{.Names}}\t{{.Size}}";

    private readonly Option<bool> _all;
    private readonly Option<string[]> _filter;
    private readonly Option<string> _format;
    private readonly Option<bool> _noTrunc;
    private readonly Option<bool> _quiet;
    private readonly Option<int?> _last;
    private readonly Option<bool> _latest;
    private readonly Option<bool> _size;

    public ContainerListCommand(CliContext context)
        : base(context, "ps", "List the standalone containers on this machine; 'cluster node ps' lists those of services", "ls", "list")
    {
        _all = Switch("--all", "Also show containers that are not running", "-a");
        _filter = Texts("--filter", "Show only containers with key=value: id, name (a pattern, such as ^web$), label, status, health", "-f");
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Names}} {{.Status}}'");
        _noTrunc = Switch("--no-trunc", "Do not truncate ids and commands");
        _quiet = Switch("--quiet", "Print only ids", "-q");
        Add(_last = new Option<int?>("--last", "-n") { Description = "Show only the last N containers created, running or not" });
        _latest = Switch("--latest", "Show only the latest container created, running or not", "-l");
        _size = Switch("--size", "Show the size of each writable layer, and the total with the image", "-s");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ListFilter.Parse(flags.GetValue(_filter) ?? [], "id", "name", "label", "status", "health").WithPatterns("name")
            .Only("health", "starting", "healthy", "unhealthy", "none")
            .Only("status", "created", "restarting", "running", "paused", "removing", "exited");
        string? format = flags.GetValue(_format);
        bool hasSizes = flags.GetValue(_size) || format?.Contains(".Size", StringComparison.Ordinal) == true;
        if (flags.GetValue(_size) && string.IsNullOrEmpty(format) && !flags.GetValue(_quiet)) format = WithSizes;
        ListContainersResponse response =
            await daemon.CallAsync(() => daemon.Containers.ListContainersAsync(new ListContainersRequest { Sizes = hasSizes }, daemon.Soon(ct)));
        Dictionary<string, ContainerSize> sizes = response.Containers.Zip(response.Sizes)
            .ToDictionary(static pair => pair.First.Id, static pair => pair.Second, StringComparer.Ordinal);
        int most = flags.GetValue(_latest) ? 1 : flags.GetValue(_last) is { } last and > 0 ? last : int.MaxValue;
        bool isShort = !flags.GetValue(_noTrunc), withAll = flags.GetValue(_all) || most < int.MaxValue || filter.Of("status").Any();
        IEnumerable<JsonObject> rows = response.Containers.Where(container => IsWanted(container, filter, withAll))
            .OrderByDescending(static container => container.CreatedAtTicks).Take(most)
            .Select(container => Row(container, isShort, sizes.GetValueOrDefault(container.Id)));
        await Format.WriteAsync(Output, format, flags.GetValue(_quiet), rows);
    }

    private static bool IsWanted(LocalContainer container, ListFilter filter, bool withAll)
    {
        string state = LocalContainerText.State(container);
        return (withAll || state is "running" or "restarting" or "paused")
            && filter.Allows("id", start => container.Id.StartsWith(start, StringComparison.Ordinal))
            && filter.AllowsPattern("name", container.Spec.Name, "/" + container.Spec.Name)
            && filter.Allows("status", wanted => wanted == state)
            && filter.Allows("health", wanted => wanted == LocalContainerText.Health(container))
            && filter.AllowsLabels("label", Labels.From(container.Spec.Container.Labels));
    }

    private JsonObject Row(LocalContainer container, bool isShort, ContainerSize? size)
    {
        string command = LocalContainerText.Command(container);
        ClusterTime created = new(container.CreatedAtTicks);
        return new JsonObject
        {
            ["ID"] = isShort ? HumanText.ShortId(container.Id) : container.Id,
            ["Image"] = container.Spec.Container.Image,
            ["Command"] = command.Length == 0 ? "" : $"\"{(isShort ? TextRules.Truncate(command, ShortCommand) : command)}\"",
            ["CreatedAt"] = HumanText.Rfc3339(created),
            ["RunningFor"] = HumanText.Ago(created, Context.Time),
            ["Status"] = LocalContainerText.Status(container, ClusterTime.FromUtc(Context.Time.GetUtcNow())),
            ["State"] = LocalContainerText.State(container),
            ["Ports"] = LocalContainerText.Ports(container),
            ["Names"] = container.Spec.Name,
            ["Size"] = size is null ? "0B" : LocalContainerText.Size(size, HumanText.DecimalSize),
            ["Labels"] = HumanText.Labels(Labels.From(container.Spec.Container.Labels)),
        };
    }
}

/// <summary><c>inspect</c>: shows the details of standalone containers.</summary>
internal sealed class ContainerInspectCommand : CliCommand
{
    private readonly Option<string> _format;
    private readonly Argument<string[]> _containers;
    private readonly Option<bool> _size;

    public ContainerInspectCommand(CliContext context)
        : base(context, "inspect", "Show detailed information about containers on this machine")
    {
        _format = Text("--format", "json, or a TEMPLATE such as '{{.State.Status}}'", "-f");
        _containers = OneOrMore(ContainerText.Argument, ContainerText.Form);
        NotBuiltSince("each kind of object has its own commands, such as 'cluster image ls' and 'cluster volume inspect'", "--type");
        _size = Switch("--size", "Also show the size of its writable layer (SizeRw) and its total size (SizeRootFs)", "-s");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        List<JsonObject> found = [];
        foreach (string name in flags.GetRequiredValue(_containers))
        {
            ListContainersRequest request = new() { Container = name, Sizes = flags.GetValue(_size) };
            ListContainersResponse response = await daemon.CallAsync(() => daemon.Containers.ListContainersAsync(request, daemon.Soon(ct)));
            JsonObject shown = LocalContainerJson.Of(response.Containers[0]);
            if (response.Sizes is [var size]) LocalContainerJson.AddSize(shown, size);
            found.Add(shown);
        }

        await InspectFormat.WriteAsync(Output, flags.GetValue(_format), found);
    }
}

/// <summary><c>rm</c>: removes standalone containers.</summary>
internal sealed class ContainerRemoveCommand : CliCommand
{
    private readonly Option<bool> _force, _volumes;
    private readonly Argument<string[]> _containers;

    public ContainerRemoveCommand(CliContext context)
        : base(context, "rm", "Remove containers on this machine, with their files and logs", "remove")
    {
        _containers = OneOrMore(ContainerText.Argument, ContainerText.Form);
        _force = Switch("--force", "Also remove running containers", "-f");
        _volumes = Switch("--volumes", "Also remove their anonymous volumes; otherwise 'cluster volume prune' removes them", "-v");
        NotBuiltSince("'cluster network disconnect' removes a container and its aliases from a network", "--link");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct) =>
        await ForEachAsync(flags.GetRequiredValue(_containers), async name =>
        {
            RemoveContainerRequest request = new() { Container = name, Force = flags.GetValue(_force), Volumes = flags.GetValue(_volumes) };
            await daemon.CallAsync(() => daemon.Containers.RemoveContainerAsync(request, cancellationToken: ct));
            await Output.WriteLineAsync(name);
        }, ct);
}

/// <summary><c>container prune</c>: removes stopped standalone containers.</summary>
internal sealed class ContainerPruneCommand : CliCommand
{
    public const string FilterHelp =
        "label=KEY[=VALUE], without label!=KEY[=VALUE], or created before until=TIME, such as until=24h (a day ago)";

    private readonly Option<bool> _force;
    private readonly Option<string[]> _filter;

    public ContainerPruneCommand(CliContext context)
        : base(context, "prune", "Remove all stopped containers on this machine")
    {
        _force = Added(ConfirmationFlag.OfDocker());
        _filter = Texts("--filter", "Only containers with " + FilterHelp);
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListFilter filter = ReadFilter(flags.GetValue(_filter));
        if (!flags.GetValue(_force)) await Confirmation.AskAsync(Context, "This removes all stopped containers on this machine. Continue?", ct);
        await PruneAsync(Context, daemon, filter, ct);
    }

    public static ListFilter ReadFilter(string[]? given) => ListFilter.Parse(given ?? [], "label", "label!", "until");

    /// <summary>Removes the containers that match the filter, and prints their ids.</summary>
    public static async Task PruneAsync(CliContext context, DaemonConnection daemon, ListFilter filter, CancellationToken ct)
    {
        bool isFirst = true;
        foreach (LocalContainer container in (await daemon.ListContainersAsync(ct)).Where(one => IsWanted(one, filter, context.Time)))
        {
            try
            {
                RemoveContainerRequest request = new() { Container = container.Id };
                await daemon.CallAsync(() => daemon.Containers.RemoveContainerAsync(request, cancellationToken: ct));
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.NotFound)
            {
                continue; // somebody has started it, or removed it
            }

            if (isFirst) await context.Output.WriteLineAsync("Deleted Containers:");
            isFirst = false;
            await context.Output.WriteLineAsync(container.Id);
        }
    }

    private static bool IsWanted(LocalContainer container, ListFilter filter, TimeProvider time)
    {
        Labels labels = Labels.From(container.Spec.Container.Labels);
        return container.Status.State is LocalContainerState.Created or LocalContainerState.Exited
            && filter.AllowsLabels("label", labels) && filter.AllowsLabelsWithout("label!", labels)
            && filter.Allows("until", until => new ClusterTime(container.CreatedAtTicks) < PointInTime.Parse("--filter until", until, time));
    }
}

/// <summary><c>rename</c>: renames a standalone container.</summary>
internal sealed class ContainerRenameCommand : CliCommand
{
    private readonly Argument<string> _container;
    private readonly Argument<string> _name;

    public ContainerRenameCommand(CliContext context)
        : base(context, "rename", "Rename a container on this machine")
    {
        _container = One(ContainerText.Argument, ContainerText.Form);
        _name = One("NAME", "New name");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        RenameContainerRequest request = new() { Container = flags.GetRequiredValue(_container), Name = flags.GetRequiredValue(_name) };
        await daemon.CallAsync(() => daemon.Containers.RenameContainerAsync(request, daemon.Soon(ct)));
    }
}

/// <summary>Help texts for arguments that name a standalone container.</summary>
internal static class ContainerText
{
    public const string Argument = "CONTAINER", Form = "Container name, id or id prefix, as shown by 'cluster ps'";

    /// <summary>The texts for arguments that also accept a task.</summary>
    public const string OrTask = "CONTAINER|TASK", OrTaskForm = Form + "; or a cluster task, such as web.1";

    /// <inheritdoc cref="OrTask"/>
    public const string OrService = "CONTAINER|SERVICE", OrServiceForm = Form + "; or a service or cluster task";

    public const string ImageAndCommand = "IMAGE [COMMAND] [ARG...]";
}

/// <summary>Queries for this machine's standalone containers.</summary>
internal static class MachineContainers
{
    public static async Task<IEnumerable<LocalContainer>> ListContainersAsync(this DaemonConnection daemon, CancellationToken ct) =>
        (await daemon.CallAsync(() => daemon.Containers.ListContainersAsync(new ListContainersRequest(), daemon.Soon(ct)))).Containers;

    /// <param name="daemon">The local daemon.</param>
    /// <param name="name">A name, id or id prefix. The daemon rejects an unknown one.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task<LocalContainer> FindContainerAsync(this DaemonConnection daemon, string name, CancellationToken ct) =>
        (await daemon.CallAsync(
            () => daemon.Containers.ListContainersAsync(new ListContainersRequest { Container = name }, daemon.Soon(ct)))).Containers[0];
}
