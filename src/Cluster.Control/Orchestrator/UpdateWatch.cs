using Cluster.Control.Scaling;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Collects the requests of the old and the new tasks during one update. It exists only in the leader's memory: a new
/// leader begins to count again.
/// </summary>
/// <param name="template">The template that the service is updated to.</param>
/// <param name="since">When this leader began to watch.</param>
internal sealed class UpdateWatch(TemplateId template, ClusterTime since)
{
    /// <summary>The first responses of a program are often slow, so response times count only after this.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);

    private Dictionary<TaskId, RequestCounts>? _read;
    private RequestPeriods _all = new(), _warm = new();
    private (int Share, int New, int Old) _division;

    /// <summary>The requests since the switch of blue-green.</summary>
    private RequestCounts _new, _warmNew;
    private ClusterTime _firstNewAt;

    public TemplateId Template => template;

    public ClusterTime Since => since;

    /// <summary>All requests of the old tasks: the baseline of blue-green.</summary>
    public RequestCounts Old { get; private set; }

    /// <summary>Null until <see cref="ResponseCheck.Applies"/>.</summary>
    public ResponseCheck? Responses { get; private set; }

    /// <summary>Whether the service's update is judged by its requests.</summary>
    public static bool IsNeeded(ServiceRecord service) => service switch
    {
        { Update.Trial: not null } => RouteTable.MayHaveRoutes(service.Spec, readsLabels: true),
        { Update: { State: UpdateState.Updating, IsCatchingUp: false }, PreviousSpec: not null, Spec: var spec } =>
            spec.Update.FailureAction != UpdateFailureAction.Continue && RouteTable.MayHaveRoutes(spec, readsLabels: true),
        _ => false,
    };

    /// <summary>
    /// Adds the requests since the last call, and says why the new tasks are worse; null if they are not.
    /// </summary>
    public string? FindFault(StoreView view, ServiceRecord service, ServiceLoad? load, ClusterTime now)
    {
        if (Responses is null && ResponseCheck.Applies(view, service)) Responses = new(service, now);
        (RequestCounts ofNew, RequestCounts ofOld) = Read(view, service, load);

        // A stored baseline has no count of 4xx.
        Old += ofOld with { Refused = 0 };

        // Services had Traefik's labels, and rolling updates that never roll back by themselves, before the cluster had routes.
        if (service is { Spec: { Routes.IsEmpty: true, Update.Strategy: UpdateStrategy.Rolling }, Update.Trial: null }) return null;
        UpdateTrial? trial = service.Update!.Trial;
        if (trial is { Share: 0 })
        {
            (_all, _warm, _new, _warmNew, _firstNewAt) = (new(), new(), default, default, default);
            return null;
        }

        if (_firstNewAt.IsNone && ofNew.Total > 0) _firstNewAt = now;
        bool isWarm = !_firstNewAt.IsNone && now - _firstNewAt >= WarmUp;
        if (trial is { Share: 100, Baseline: var baseline })
        {
            _new += ofNew;
            if (isWarm) _warmNew += ofNew;
            return RequestComparison.OfFailures(_new, baseline) ?? RequestComparison.OfTimes(_warmNew, baseline)
                ?? RequestComparison.OfThinBaseline(_new, _warmNew, baseline);
        }

        // The requests that were just read were divided as at the last look.
        _all.Add(ofNew, ofOld);
        if (isWarm) _warm.Add(ofNew, ofOld);
        if (DivisionOf(view, service) is var division && division != _division)
        {
            _division = division;
            _all.BeginNext();
            _warm.BeginNext();
        }

        var (all, warm) = (_all.Weigh(), _warm.Weigh());
        return RequestComparison.OfFailures(all.New, all.Old) ?? RequestComparison.OfTimes(warm.New, warm.Old);
    }

    /// <summary>A canary's share divides the requests, and otherwise the number of tasks on each side.</summary>
    private (int Share, int New, int Old) DivisionOf(StoreView view, ServiceRecord service)
    {
        if (service.Update!.Trial is { } trial) return (trial.Share, 0, 0);
        TaskRecord[] running = [.. view.TasksOfService(service.Id)
            .Where(static task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running })];
        int updated = running.Count(task => task.Template == template);
        return (0, updated, running.Length - updated);
    }

    /// <summary>
    /// The first reading only sets the base: a service that scales by load has been counted for long.
    /// </summary>
    private (RequestCounts New, RequestCounts Old) Read(StoreView view, ServiceRecord service, ServiceLoad? load)
    {
        RequestCounts ofNew = default, ofOld = default;
        Dictionary<TaskId, RequestCounts> read = [];
        foreach (TaskRecord task in load is null ? [] : view.TasksOfService(service.Id))
        {
            RequestCounts counts = read[task.Id] = load!.RequestsOf(task.Id);
            if (_read is null || counts - _read.GetValueOrDefault(task.Id) is not { Total: > 0 } added) continue;
            Responses?.Count(view, task, added);
            if (task.Template == template) ofNew += added;
            else ofOld += added;
        }

        _read = read;
        return (ofNew, ofOld);
    }
}
