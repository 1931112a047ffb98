using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Teams;
using Cluster.Manager.Api;
using Cluster.Model.Logs;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Time;
using Cluster.Store;
using AccessScope = Cluster.Model.Identities.AccessScope;

namespace Cluster.Manager.Logs;

/// <summary>A checked request for a search: which logs it covers, and what the nodes are asked.</summary>
internal sealed class LogSelection
{
    private const int MaxServices = 10_000;
    private const int MaxNames = 1000;
    private const int MaxNameLength = 255;

    private readonly AccessScope? _scope;

    private LogSelection(AccessScope? scope) => _scope = scope;

    /// <summary>What all nodes are asked, apart from their tasks. Do not modify it.</summary>
    public required NodeLogQuery Query { get; init; }

    public required LogSelector Selector { get; init; }

    public required LogFilter Filter { get; init; }

    /// <summary>None unless the search is for one task.</summary>
    public required TaskId TaskId { get; init; }

    /// <summary>The time of each task's last line that the reader has from another manager.</summary>
    public required IReadOnlyDictionary<string, long> Positions { get; init; }

    /// <param name="scope">The caller's scope, which the nodes apply to logs without a record. Null if the caller has none.</param>
    /// <exception cref="Grpc.Core.RpcException">The request is invalid, or names a missing service or task.</exception>
    public static LogSelection Of(SubscribeLogsRequest request, AccessScope? scope, StoreView view, TimeProvider time)
    {
        LogSearch search = request.Search.Clone();
        CheckSize(search);
        if (request.ServiceId.Length > 0)
        {
            search.ServiceIds.Add(request.ServiceId);
        }

        bool isOver = search.UntilTicks != 0 && search.UntilTicks <= time.GetUtcNow().UtcTicks;
        NodeLogQuery query = new()
        {
            Follow = request.Follow && !isOver,
            Tail = request.Tail,
            SinceTicks = request.SinceTicks,
            Search = search,
            Scoped = scope is not null,
            ScopeStacks = { PatternsOf(scope, search, view) },
        };
        if (
            search.ServiceIds.FirstOrDefault(static id =>
                !ServiceId.TryParse(id, out ServiceId parsed) || parsed.IsNone
            ) is
            { } malformed
        )
        {
            throw Replies.Refused(ErrorKind.NotFound, $"service {malformed} not found");
        }

        LogSelection selection = new(scope)
        {
            Query = query,
            Selector = LogCodec.SelectorOf(query),
            Filter = LogCodec.FilterOf(search).OrThrow(),
            TaskId = TaskId.TryParse(request.TaskId, out TaskId taskId) ? taskId : default,
            Positions = request
                .Positions.DistinctBy(static position => position.TaskId, StringComparer.Ordinal)
                .ToDictionary(
                    static position => position.TaskId,
                    static position => position.AtTicks,
                    StringComparer.Ordinal
                ),
        };
        selection.CheckSubject(request, view);
        return selection;
    }

    /// <summary>Returns the selected tasks that have a record, with their services.</summary>
    public IEnumerable<(TaskRecord Task, ServiceRecord Service)> TasksIn(StoreView view)
    {
        if (TaskId.IsNone)
        {
            return ServicesIn(view)
                .SelectMany(service => view.TasksOfService(service.Id).Select(task => (task, service)));
        }

        return view.GetTask(TaskId) is { } one && FindAllowed(view, one.ServiceId) is { } owner ? [(one, owner)] : [];
    }

    /// <summary>Whether the reader gets a log that a node has selected. Nodes know only the scope's patterns.</summary>
    public bool Covers(StoreView view, LogSource source) => Selector.Matches(source) && MayRead(view, source.Stack);

    /// <summary>Returns the time since which a node must have been up to have a selected line.</summary>
    public ClusterTime FindBeginning(StoreView view)
    {
        long created = Selector.SelectsByName
            ? 0
            : Selector.Services.Select(id => view.GetService(id)?.Meta.CreatedAt.Ticks ?? 0).DefaultIfEmpty().Min();
        return new ClusterTime(Math.Max(created, Query.SinceTicks));
    }

    /// <summary>A search for hidden clones alone selects nothing on the nodes, so they are reported as missing.</summary>
    private static ValueList<string> PatternsOf(AccessScope? scope, LogSearch search, StoreView view)
    {
        if (scope is null)
        {
            return [];
        }

        bool IsHidden(string? stack) => stack is { Length: > 0 } && !scope.Reaches(view, stack);
        bool areNamesHidden =
            search.Names.Count > 0
            && search.Names.All(name => IsHidden(StackMembers.StackOf(view.FindServiceByName(name))));
        bool isHidden = IsHidden(search.Stack) || areNamesHidden;
        return isHidden && search.ServiceIds.Count == 0 ? [] : scope.Stacks;
    }

    private static void CheckSize(LogSearch search)
    {
        if (search.ServiceIds.Count > MaxServices || search.Names.Count > MaxNames)
        {
            throw Replies.Refused(
                ErrorKind.Invalid,
                $"search: up to {MaxServices} service_ids and {MaxNames} names are allowed"
            );
        }

        if (search.Names.Append(search.Stack).Any(static name => name.Length > MaxNameLength))
        {
            throw Replies.Refused(ErrorKind.Invalid, $"search: a name may have up to {MaxNameLength} characters");
        }

        if (search.UntilTicks < 0 || search.UntilTicks > ClusterTime.MaxValue.Ticks)
        {
            throw Replies.Refused(ErrorKind.Invalid, $"search.until_ticks: {search.UntilTicks} is not a time");
        }
    }

    private void CheckSubject(SubscribeLogsRequest request, StoreView view)
    {
        bool isForTask = request.TaskId.Length > 0;
        if (isForTask != Selector.IsEmpty)
        {
            throw Replies.Refused(ErrorKind.Invalid, "give either task_id, or services by their ids, names or stack");
        }

        if (isForTask && !TasksIn(view).Any())
        {
            throw Replies.Refused(ErrorKind.NotFound, $"task {request.TaskId} not found");
        }

        bool isForService = ServiceId.TryParse(request.ServiceId, out ServiceId serviceId) && !serviceId.IsNone;
        if (isForService && FindAllowed(view, serviceId) is null)
        {
            throw Replies.Refused(ErrorKind.NotFound, $"service {request.ServiceId} not found");
        }
    }

    private bool MayRead(StoreView view, string stack) => _scope?.Reaches(view, stack) ?? true;

    private IEnumerable<ServiceRecord> ServicesIn(StoreView view) =>
        Selector.Services.Select(id => FindAllowed(view, id)).OfType<ServiceRecord>();

    private ServiceRecord? FindAllowed(StoreView view, ServiceId id) =>
        view.GetService(id) is { } service && MayRead(view, LogSource.StackOf(service.Spec.Labels)) ? service : null;
}
