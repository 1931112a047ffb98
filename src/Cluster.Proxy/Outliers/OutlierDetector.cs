using Cluster.Model.Scaling;
using Cluster.Proxy.Middlewares;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Outliers;

/// <summary>
/// Ejects the tasks of a pool that time out or give gateway errors while their siblings do not. One late or failed
/// request only starts a <see cref="SiblingComparison"/>. Faults that test requests do not show take consecutive
/// failures, as in Envoy. At most half of the tasks are ejected. Thread-safe; a successful request takes no lock.
/// </summary>
internal sealed class OutlierDetector(TaskPool pool, TimeProvider time)
{
    private const int ConsecutiveFailures = 5;

    /// <summary>A task that has served a visitor within this time needs no test request.</summary>
    private static readonly TimeSpan MinSilence = TimeSpan.FromMilliseconds(400);

    private static readonly TimeSpan ComparisonPause = TimeSpan.FromSeconds(2);

    /// <summary>A sibling that has failed within this time before a streak may share its cause.</summary>
    private static readonly TimeSpan SharedFaultTime = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly long _created = time.GetTimestamp();

    private TimeSpan Now => time.GetElapsedTime(_created);

    private int MaxEjected => pool.Count / 2;

    public static bool IsGatewayError(int status) => status is 502 or 503 or 504;

    public void AddSuccess(Backend task) => task.History.ServedAt = Now;

    /// <summary>Counts a gateway error, a timeout or a dropped request.</summary>
    public void AddFailure(Backend task, LiveRoute route, IPAddress client)
    {
        lock (_lock)
        {
            task.History.AddFailure(LimitStep.KeyOf(client), Now);
            if (FailsAlone(task) && MayEject(task))
            {
                task.History.Eject(route, Now);
            }
        }

        Suspect(task, route);
    }

    /// <summary>Starts the task's <see cref="TaskHistory.Comparison"/>, unless it has just shown that it works.</summary>
    public void Suspect(Backend task, LiveRoute route)
    {
        // A task that drains may refuse test requests and still finish its open ones.
        if (task.HasLeft)
        {
            return;
        }

        lock (_lock)
        {
            TaskHistory history = task.History;
            bool isSilent = Now - history.ServedAt >= MinSilence;
            bool isDue = history.Comparison.IsCompleted && Now - history.ComparedAt >= ComparisonPause;
            if (isSilent && isDue && MayEject(task))
            {
                StartComparison(task, route);
            }
        }
    }

    /// <summary>Ends the ejections that are no longer allowed, and tests the tasks whose ejection time is over.</summary>
    public void Review()
    {
        lock (_lock)
        {
            int ejected = 0;
            foreach (Backend task in pool.Tasks)
            {
                TaskHistory history = task.History;
                if (history.EjectedFor is not { } route)
                {
                    continue;
                }

                ejected++;
                if (ejected > MaxEjected || pool.IsOnTrial(task))
                {
                    history.Readmit();
                }
                else if (Now >= history.EjectedUntil && history.Comparison.IsCompleted)
                {
                    StartComparison(task, route);
                }
            }
        }
    }

    private bool MayEject(Backend task)
    {
        if (task.History.IsEjected || pool.IsOnTrial(task))
        {
            return false;
        }

        return pool.Tasks.Count(static other => other.History.IsEjected) < MaxEjected;
    }

    /// <summary>One client is not enough, because it could ask for a page that fails on every task.</summary>
    private bool FailsAlone(Backend task)
    {
        FailureStreak streak = task.History.Streak;
        if (streak.Length < ConsecutiveFailures || !streak.HasSeveralClients)
        {
            return false;
        }

        return pool.Tasks.Any(sibling =>
            sibling.History.ServedAt > streak.Began && sibling.History.FailedAt < streak.Began - SharedFaultTime
        );
    }

    /// <summary>It runs on another thread, so that nothing is sent under the lock.</summary>
    private void StartComparison(Backend task, LiveRoute route) =>
        task.History.Comparison = Task.Run(() => CompareAsync(task, route));

    private async Task CompareAsync(Backend task, LiveRoute route)
    {
        TaskHistory history = task.History;
        TimeSpan began = Now;
        bool isWorse = await IsWorseThanSiblingAsync(task, route);
        lock (_lock)
        {
            history.ComparedAt = Now;
            bool hasFailed = isWorse && history.ServedAt <= began;
            bool isRetest = history.IsEjected && began >= history.EjectedUntil;
            if (hasFailed && (isRetest || MayEject(task)))
            {
                history.Eject(route, Now);
            }
            else if (isRetest)
            {
                history.Readmit();
            }
        }
    }

    private async Task<bool> IsWorseThanSiblingAsync(Backend task, LiveRoute route)
    {
        Backend? sibling = pool
            .Tasks.Where(other => other != task && !other.IsAvoided(route.Spec.Port))
            .MaxBy(static other => other.History.ServedAt);
        if (sibling is null || !ProbeStatus.CanFollow(route.Spec))
        {
            return false;
        }

        return await new SiblingComparison(route, time).IsWorseAsync(task, sibling);
    }
}
