using Cluster.Control.Routes;
using Cluster.Control.Scaling;
using Cluster.Model.Hashing;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Finds out whether the new version of an update serves anything at all, which takes far fewer requests than
/// <see cref="RequestComparison"/> needs. It collects visitors' requests and the proxies' test requests, and holds the
/// update while the result is open. Every hold has a time limit. It exists only in the leader's memory, except for
/// <see cref="BaselineStatus"/>.
/// </summary>
/// <param name="updated">The service when this leader began to check its update.</param>
/// <param name="since">That time.</param>
internal sealed class ResponseCheck(ServiceRecord updated, ClusterTime since)
{
    /// <summary>How often the updater looks again during a hold.</summary>
    public static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500);

    /// <summary>Longer than a proxy waits for the response to a test request.</summary>
    public static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Nodes of an older version send no test requests, and the update must go on without them.</summary>
    private static readonly TimeSpan BaselineTimeout = TimeSpan.FromSeconds(5);

    /// <summary>How long a service at zero waits for its old version to start.</summary>
    private static readonly TimeSpan OldStartTimeout = TimeSpan.FromMinutes(1);

    private readonly Dictionary<TemplateId, bool> _isOld = [];
    private ResponseEvidence _evidence = new() { BaselineStatus = updated.Update?.BaselineStatus ?? 0 };
    private ClusterTime _oldServesSince;
    private ClusterTime _newServesSince;
    private ClusterTime _suspectSince;
    private TaskSides _sides;

    /// <summary>See <see cref="UpdateStatus.BaselineStatus"/>.</summary>
    public int BaselineStatus => _evidence.BaselineStatus;

    /// <summary>Whether the update of a watched service is checked now.</summary>
    public static bool Applies(StoreView view, ServiceRecord service)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third } || service.Gate is not null)
        {
            return false;
        }

        bool readsLabels = RouteCommands.SettingsOf(view).ReadsTraefikLabels;
        return RouteTable.MayHaveRoutes(service.Spec, readsLabels)
            && !IsOfPreviousSpec(view, service, service.Template);
    }

    /// <summary>Whether routes lead to the task now, so that its responses say something about its version.</summary>
    public static bool Serves(ServiceRecord service, TaskRecord task) =>
        task.IsCurrent() && task.Status.IsReady && TaskTraffic.Of(service, task).TakesRequests;

    /// <summary>Adds the requests that a task has had since the last look.</summary>
    public void Count(StoreView view, TaskRecord task, RequestCounts added)
    {
        if (task.Template == updated.Template)
        {
            _evidence = _evidence with { New = _evidence.New + added };
        }
        else if (IsOld(view, task))
        {
            _evidence = _evidence with { Old = _evidence.Old + added, OldMeanwhile = _evidence.OldMeanwhile + added };
        }
    }

    /// <summary>Reads the tasks and their test requests. Returns why the new version has failed, or null.</summary>
    public string? Look(StoreView view, ServiceRecord service, ServiceLoad? load, ClusterTime now)
    {
        _sides = ReadSides(view, service, load, now);
        _oldServesSince = Since(_oldServesSince, _sides.OldServes, now);
        _newServesSince = Since(_newServesSince, _sides.NewServes, now);
        _evidence = _evidence.WithProbes(_sides.NewServes, _sides.NewStatus, _sides.OldStatus);
        if (service.Update?.Trial is { Share: 0 })
        {
            _evidence = _evidence with { New = default };
        }

        _suspectSince = Since(_suspectSince, _evidence.IsSuspect, now);
        if (_suspectSince.IsNone)
        {
            _evidence = _evidence with { OldMeanwhile = default };
            return null;
        }

        return ResponseRules.FindFault(_evidence, now - _suspectSince, service.Spec.Update);
    }

    /// <summary>Whether the update must not give the new version more tasks or more traffic yet.</summary>
    public bool HoldsNextStep(ServiceRecord service, ClusterTime now)
    {
        if (!_sides.HasNew)
        {
            return service.Update?.Trial is null && AwaitsBaseline(service, now);
        }

        if (!_sides.NewServes || _evidence.New.Served > 0)
        {
            return false;
        }

        if (_evidence.IsSuspect)
        {
            return now - _suspectSince < ResponseRules.PatienceWith(_evidence, service.Spec.Update);
        }

        bool expectsProbe = BaselineStatus != ProbeStatus.Unknown && _evidence.NewStatus == ProbeStatus.Unknown;
        return expectsProbe && now - _newServesSince < ProbeTimeout;
    }

    /// <summary>A resumed update, or a new leader, has to see some requests before the update completes.</summary>
    public bool HoldsCompletion(ServiceRecord service, ClusterTime now)
    {
        TimeSpan monitor = service.Spec.Update.Monitor;
        TimeSpan minWatch = monitor < UpdatePolicy.DefaultMonitor ? monitor : UpdatePolicy.DefaultMonitor;
        bool isNewlyWatched = _sides.NewServes && now - _newServesSince < minWatch;
        return isNewlyWatched || HoldsNextStep(service, now);
    }

    /// <inheritdoc cref="ResponseRules.FindOutage"/>
    public string? FindOutage() => ResponseRules.FindOutage(_evidence);

    /// <inheritdoc cref="ResponseRules.DescribeDoubt"/>
    public string DescribeDoubt() => ResponseRules.DescribeDoubt(_evidence);

    private static bool IsOfPreviousSpec(StoreView view, ServiceRecord service, TemplateId id) =>
        service.PreviousSpec is { } previous
        && view.GetTemplate(id) is { } template
        && TaskTemplates.IsOf(previous, template);

    /// <summary>Returns since when a condition has held without a break, or none.</summary>
    private static ClusterTime Since(ClusterTime known, bool holds, ClusterTime now)
    {
        if (!holds)
        {
            return default;
        }

        return known.IsNone ? now : known;
    }

    /// <summary>With stop-first, the old version is gone before the new one responds, so it is asked beforehand.</summary>
    private bool AwaitsBaseline(ServiceRecord service, ClusterTime now)
    {
        ValueList<RouteSpec> routes = service.Spec.Routes;
        if (!routes.IsEmpty && !routes.Any(ProbeStatus.CanFollow))
        {
            return false;
        }

        if (!_sides.OldServes)
        {
            return _sides.OldStarts && ScalingPolicy.Wakes(service.Spec) && now - since < OldStartTimeout;
        }

        // An API often has nothing at its root. Only a visitor's request shows then that it serves something.
        bool isKnown =
            ProbeStatus.IsSuccess(BaselineStatus)
            || (BaselineStatus != ProbeStatus.Unknown && _evidence.Old.Served > 0);
        return !isKnown && now - _oldServesSince < BaselineTimeout;
    }

    private TaskSides ReadSides(StoreView view, ServiceRecord service, ServiceLoad? load, ClusterTime now)
    {
        TaskSides sides = default;
        foreach (TaskRecord task in view.TasksOfService(service.Id).Where(static task => task.IsCurrent()))
        {
            bool serves = Serves(service, task);
            int status = serves && load is not null ? load.ProbeOf(task.Id, now) : ProbeStatus.Unknown;
            if (task.Template == updated.Template)
            {
                sides = sides with
                {
                    HasNew = true,
                    NewServes = sides.NewServes || serves,
                    NewStatus = ResponseEvidence.Best(sides.NewStatus, status),
                };
            }
            else if (IsOld(view, task))
            {
                bool starts = task.IsLive() && task.EndedBefore == 0 && !TaskReplacement.HasNoPlace(task);
                sides = sides with
                {
                    OldStarts = sides.OldStarts || starts,
                    OldServes = sides.OldServes || serves,
                    OldStatus = ResponseEvidence.Best(sides.OldStatus, status),
                };
            }
        }

        return sides;
    }

    /// <summary>Only the version that worked last counts as old. Tasks of failed updates since then do not.</summary>
    private bool IsOld(StoreView view, TaskRecord task)
    {
        if (!_isOld.TryGetValue(task.Template, out bool isOld))
        {
            isOld = IsOfPreviousSpec(view, updated, task.Template);
            _isOld[task.Template] = isOld;
        }

        return isOld;
    }

    /// <summary>What the tasks of both versions do at one look. A status is the best of its side.</summary>
    private readonly record struct TaskSides(
        bool HasNew,
        bool NewServes,
        int NewStatus,
        bool OldStarts,
        bool OldServes,
        int OldStatus
    );
}
