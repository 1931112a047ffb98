using Cluster.Control.Allocator;
using Cluster.Control.Api;
using Cluster.Control.Orchestrator;
using Cluster.Control.Teams;
using Cluster.Model.Backups;
using Cluster.Model.Hashing;

namespace Cluster.Control.Volumes;

/// <summary>
/// Looks after the jobs that run restic. It moves the scheduled jobs that run a script to the engine, once their nodes
/// have it, keeps those of teams on the cluster's repository, and removes the temporary jobs of commands that were killed.
/// </summary>
internal sealed class BackupJobLoop : IControlLoop
{
    /// <summary>A command that is still alive has read the output of its job by then.</summary>
    private static readonly TimeSpan KeptAfterEnd = TimeSpan.FromMinutes(10);

    /// <summary>For a job that never finds a node.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    private readonly SortedDictionary<ServiceId, ClusterTime> _due = [];

    public void Reset() => _due.Clear();

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change is { Before: ClusterRecord before, After: ClusterRecord after })
        {
            queue.Other |= before.FeatureLevel != after.FeatureLevel;
        }

        if (change.Before is NodeRecord { Description.FeatureLevel: < FeatureLevels.Fourth })
        {
            queue.Other |= change.After is null or NodeRecord { Description.FeatureLevel: >= FeatureLevels.Fourth };
        }

        queue.Other |= ScheduleOf(change.Before) != ScheduleOf(change.After);
        if (change.Row is ServiceRecord service && (IsTemporary(service) || MayChange(service)))
        {
            queue.Services.Add(service.Id);
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Other)
        {
            queue.Services.UnionWith(transaction.Services.Where(MayChange).Select(static one => one.Id));
            queue.Other = false;
        }

        queue.Services.UnionWith(_due.Where(due => due.Value <= context.Now).Select(static due => due.Key));
        while (queue.Services.Count > 0 && context.MayStart(3))
        {
            ServiceId id = queue.Services.Min;
            queue.Services.Remove(id);
            _due.Remove(id);
            if (transaction.GetService(id) is { Removing: false } service)
            {
                Reconcile(transaction, service, context);
            }
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,
            NextWake = _due.Count == 0 ? null : _due.Values.Min(),
        };
    }

    private static bool IsTemporary(ServiceRecord service) =>
        service.Job is not null && service.Spec.Labels.Get(BackupJobs.TemporaryLabel) is not null;

    private static bool MayChange(ServiceRecord service) =>
        TeamBackups.FollowsCluster(service.Spec) || BackupJobUpgrade.IsOutdated(service.Spec);

    /// <summary>Returns the spec if the row is the job that backs up the whole cluster.</summary>
    private static ServiceSpec? ScheduleOf(object? row) =>
        row is ServiceRecord service && BackupLabels.IsScheduledJob(service) ? service.Spec : null;

    private static ServiceSpec? FindWanted(StoreView view, ServiceRecord service)
    {
        ServiceSpec spec = service.Spec;
        if (TeamBackups.FollowsCluster(spec))
        {
            return TeamBackups.Follow(view, spec);
        }

        // The end of a run changes the service, which brings it here again.
        bool isRunning = service.Job?.Present is { State: JobRunState.Running };
        bool mayUpgrade =
            BackupJobUpgrade.IsOutdated(spec) && view.Cluster is { FeatureLevel: >= FeatureLevels.Fourth };
        return mayUpgrade && !isRunning ? BackupJobUpgrade.Upgrade(spec, view.Nodes) : null;
    }

    private static void Update(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        if (FindWanted(transaction, service) is not { } spec || spec == service.Spec)
        {
            return;
        }

        ServiceRecord changed = ServiceRevisions.Change(transaction, service, spec);
        if (transaction.GetTemplate(changed.Template) is null)
        {
            context.Put(TaskTemplates.From(spec));
        }

        RevisionHistory.Keep(transaction, service, changed, context);
        context.Put(service, changed);
    }

    private void Reconcile(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        if (!IsTemporary(service))
        {
            Update(transaction, service, context);
            return;
        }

        ClusterTime end = service.Job!.Present is { State: not JobRunState.Running } run
            ? run.EndedAt + KeptAfterEnd
            : service.Job.StartedAt + MaxAge;
        if (end > context.Now)
        {
            _due[service.Id] = end;
            return;
        }

        context.Put(service, ServiceEndpoints.Release(transaction, service, context) with { Removing = true });
    }
}
