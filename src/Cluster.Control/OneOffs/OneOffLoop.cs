using Cluster.Control.Allocator;

namespace Cluster.Control.OneOffs;

/// <summary>
/// Removes the jobs of one-off tasks that their clients have not removed: when the task has ended or cannot start, or
/// its service is gone. It needs no sign of life from a client, because the node ends a task that has none.
/// </summary>
internal sealed class OneOffLoop : IControlLoop
{
    /// <summary>Time for a client to read why its task did not start.</summary>
    private static readonly TimeSpan KeptAfterEnd = TimeSpan.FromSeconds(15);

    /// <summary>Both are longer than a client waits for a task that reports an error.</summary>
    private static readonly TimeSpan MaxWaitForNode = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan MaxRetryTime = TimeSpan.FromMinutes(5);

    /// <summary>All one-off jobs, with the time of their removal if there is one.</summary>
    private readonly SortedDictionary<ServiceId, ClusterTime?> _jobs = [];

    public void Reset() => _jobs.Clear();

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change.Row)
        {
            case ServiceRecord { Spec.Container.OneOff: not null } job:
                _jobs.TryAdd(job.Id, null);
                queue.Services.Add(job.Id);
                break;
            case ServiceRecord { Removing: true }:
                queue.Services.UnionWith(_jobs.Keys);
                break;
            case TaskRecord task when _jobs.ContainsKey(task.ServiceId):
                queue.Services.Add(task.ServiceId);
                break;
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        queue.Services.UnionWith(_jobs.Where(job => job.Value <= context.Now).Select(static job => job.Key));
        while (queue.Services.Count > 0 && context.MayStart(1))
        {
            ServiceId id = queue.Services.Min;
            queue.Services.Remove(id);
            _jobs.Remove(id);
            if (transaction.GetService(id) is not { Removing: false, Spec.Container.OneOff: { } origin } job)
            {
                continue;
            }

            bool hasService = transaction.GetService(origin.ServiceId) is { Removing: false };
            ClusterTime? end = hasService ? EndOf(transaction, job) : context.Now;
            if (end <= context.Now)
            {
                context.Put(job, ServiceEndpoints.Release(transaction, job, context) with { Removing = true });
            }
            else
            {
                _jobs[id] = end;
            }
        }

        return ReconcileResult.Done with
        {
            MoreWork = !queue.IsEmpty,
            NextWake = _jobs.Values.Min(),
        };
    }

    /// <summary>Returns null while the task runs, or is on its way.</summary>
    private static ClusterTime? EndOf(StoreView view, ServiceRecord job)
    {
        TaskRecord[] tasks = [.. view.TasksOfService(job.Id)];
        if (tasks.Length == 0)
        {
            return job.Meta.CreatedAt + MaxWaitForNode;
        }

        if (Array.Find(tasks, static task => task.IsCurrent()) is not { } current)
        {
            return tasks.Max(static task => task.Meta.UpdatedAt) + KeptAfterEnd;
        }

        if (current.NodeId.IsNone)
        {
            return job.Meta.CreatedAt + MaxWaitForNode;
        }

        bool isRetried = current.Status.State < TaskState.Running && current.Status.Error.Length > 0;
        return isRetried ? job.Meta.CreatedAt + MaxRetryTime : null;
    }
}
