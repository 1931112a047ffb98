using Cluster.Control.Api;
using Cluster.Control.Routes;
using Cluster.Control.Scaling;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Decides the <see cref="FirstResponseCheck"/> of new services, which have no old version to compare with. A failed
/// service keeps running and is still watched, so the check ends as soon as it serves a request. Times are kept in
/// the leader's memory: a new leader begins to wait again.
/// </summary>
internal sealed class FirstResponseLoop : IControlLoop
{
    /// <summary>An application often fails its requests while its database initializes.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly SortedSet<ServiceId> _checked = [];
    private readonly SortedDictionary<ServiceId, Observation> _observations = [];

    /// <summary>Whether test requests can tell if the service works.</summary>
    public static bool Applies(StoreView view, ServiceRecord service)
    {
        ServiceSpec spec = service.Spec;
        bool runsTasks = !spec.Mode.IsJob() && (spec.Mode.IsGlobal() || spec.Replicas > 0);
        if (!runsTasks || spec.Update.FailureAction == UpdateFailureAction.Continue)
        {
            return false;
        }

        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return false;
        }

        bool readsLabels = RouteCommands.SettingsOf(view).ReadsTraefikLabels;
        if (!RouteTable.MayHaveRoutes(spec, readsLabels))
        {
            return false;
        }

        // Labels depend on Traefik's configuration, and on the middlewares of other services.
        List<(ServiceId Id, ServiceSpec Spec)> others = RouteCommands.SettingsOf(view).IsTraefikExtended
            ? RouteCommands.Candidates(view)
            : [];
        RouteSpec[] routes =
        [
            .. RouteCommands
                .Translate(view, [(service.Id, spec), .. others.Where(other => other.Id != service.Id)])
                .Services.Where(routed => routed.Id == service.Id)
                .SelectMany(static routed => routed.Routes)
                .Where(ProbeStatus.CanFollow),
        ];

        // A working gRPC server may reset the stream of a GET.
        return routes.Length > 0 && routes.All(static route => route.Scheme != RouteScheme.H2c);
    }

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change)
        {
            case { After: ServiceRecord { Removing: false, FirstResponse: not null } service }:
                _checked.Add(service.Id);
                queue.Services.Add(service.Id);
                break;
            case { Row: ServiceRecord service }:
                _checked.Remove(service.Id);
                _observations.Remove(service.Id);
                break;
            case { Row: TaskRecord task }:
                OnLoad(task.ServiceId, queue);
                break;
        }
    }

    public void OnLoad(ServiceId service, WorkQueue queue)
    {
        if (_checked.Contains(service))
        {
            queue.Services.Add(service);
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        queue.Services.UnionWith(
            _observations.Where(pair => pair.Value.DueAt <= context.Now).Select(static pair => pair.Key)
        );
        while (queue.Services.Count > 0 && context.MayStart(1))
        {
            ServiceId id = queue.Services.Min;
            queue.Services.Remove(id);
            if (transaction.GetService(id) is not { Removing: false, FirstResponse: not null } service)
            {
                continue;
            }

            FirstResponseCheck? next = Decide(transaction, service, context.Load.Of(id), context.Now);
            if (next != service.FirstResponse)
            {
                context.Put(service, service with { FirstResponse = next });
            }
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,
            NextWake = _observations.Count == 0 ? null : _observations.Values.Min(static one => one.DueAt),
        };
    }

    public void Reset()
    {
        _checked.Clear();
        _observations.Clear();
    }

    /// <summary>Returns null once the service has passed, or if it cannot be checked.</summary>
    private FirstResponseCheck? Decide(StoreView view, ServiceRecord service, ServiceLoad? load, ClusterTime now)
    {
        _observations.Remove(service.Id, out Observation? earlier);
        if (!Applies(view, service))
        {
            return null;
        }

        TaskId[] serving = [.. ServingTasks(view, service)];
        int status = serving
            .Select(task => load?.ProbeOf(task, now) ?? ProbeStatus.Unknown)
            .Aggregate(ProbeStatus.Unknown, ResponseEvidence.Best);
        bool hasPassedProbe = status != ProbeStatus.Unknown && !ProbeStatus.IsFailure(status);
        if (hasPassedProbe || serving.Any(task => load?.RequestsOf(task).Served > 0))
        {
            return null;
        }

        if (serving.Length == 0 || FirstResponseCheck.FailureOf(service) is not null)
        {
            return service.FirstResponse;
        }

        Observation observation = Observe(view, service, earlier, status, now);
        if (now < observation.DueAt)
        {
            _observations[service.Id] = observation;
            return service.FirstResponse;
        }

        // Nodes of an older version send no test requests.
        if (observation.Status == ProbeStatus.Unknown)
        {
            return null;
        }

        return new FirstResponseCheck
        {
            FailedRevision = service.Revision.Number,
            Failure =
                $"it has served no request, and has failed the test requests for {GoDuration.Format(PatienceWith(service))} "
                + $"with {ProbeStatus.Describe(observation.Status)}",
        };
    }

    /// <summary>Adds the latest result of the test requests, which is a failure or unknown.</summary>
    private static Observation Observe(
        StoreView view,
        ServiceRecord service,
        Observation? earlier,
        int status,
        ClusterTime now
    )
    {
        int revision = service.Revision.Number;
        if (earlier?.Revision != revision)
        {
            earlier = new Observation(revision, ProbeStatus.Unknown, now + ResponseCheck.ProbeTimeout);
        }

        if (status == ProbeStatus.Unknown)
        {
            return earlier;
        }

        bool waitsAnew = earlier.Status == ProbeStatus.Unknown || IsStackStarting(view, service);
        return new Observation(revision, status, waitsAnew ? now + PatienceWith(service) : earlier.DueAt);
    }

    private static TimeSpan PatienceWith(ServiceRecord service) =>
        service.Spec.Update.Monitor > Patience ? service.Spec.Update.Monitor : Patience;

    private static IEnumerable<TaskId> ServingTasks(StoreView view, ServiceRecord service) =>
        view.TasksOfService(service.Id)
            .Where(task => task.Template == service.Template && ResponseCheck.Serves(service, task))
            .Select(static task => task.Id);

    /// <summary>Whether another service of the stack, which this one may need, is still pulling or starting.</summary>
    private static bool IsStackStarting(StoreView view, ServiceRecord service) =>
        StackMembers.StackOf(service) is { } stack
        && StackMembers
            .ServicesOf(view, stack)
            .Where(other => other.Id != service.Id)
            .SelectMany(other => view.TasksOfService(other.Id))
            .Any(static task =>
                task.IsLive() && task is { EndedBefore: 0, Status.State: >= TaskState.Assigned and < TaskState.Running }
            );

    /// <summary>What is known about a revision whose tasks take requests and have served none.</summary>
    /// <param name="Status">The latest failure of a test request, or unknown.</param>
    /// <param name="DueAt">When the check is decided if nothing changes.</param>
    private sealed record Observation(int Revision, int Status, ClusterTime DueAt);
}
