using Cluster.Model.Parsing;
using Cluster.Model.Scaling;

namespace Cluster.Control.Scaling;

/// <summary>The replica count that a service should have now, and the reason.</summary>
internal readonly record struct ScalingDecision(int Replicas, string Reason);

/// <summary>
/// Chooses the replica count of a service that follows its load. Pure. Three rules keep the count from flapping: the
/// gap between <see cref="UpAt"/> and <see cref="FitsUpTo"/>, the delay before tasks are removed, and the longer delay
/// when the load has fallen only a little.
/// </summary>
internal static class ScalingRules
{
    public const string DuringUpdate = "no task is removed during an update";

    /// <summary>Tasks are added when they have this share of their target.</summary>
    private const double UpAt = 1.1;

    /// <summary>The new count gives each task at most this share of its target.</summary>
    private const double FitsUpTo = 1.05;

    /// <summary>A load above this share of its peak may be noise, and waits for the long delay.</summary>
    private const double ClearDrop = 0.75;

    private static readonly TimeSpan SlowDelay = TimeSpan.FromMinutes(5);

    public static TimeSpan LongDelayOf(ScalingPolicy policy) =>
        policy.DownDelay > SlowDelay ? policy.DownDelay : SlowDelay;

    /// <summary>Whether the service scales to zero, and has an update that must not complete without a task.</summary>
    public static bool IsTestedAtZero(ServiceRecord service) =>
        service.Update is { State: UpdateState.Updating, IsCatchingUp: false }
        && ScalingPolicy.Wakes(service.Spec) && Orchestrator.UpdateWatch.IsNeeded(service);

    public static bool NeedsTestTask(ServiceRecord service) => service.Spec.Replicas == 0 && IsTestedAtZero(service);

    /// <param name="scheduled">The schedule's entry that is in effect.</param>
    public static ScalingDecision Decide(
        ServiceRecord service, ScheduledReplicas? scheduled, Demand demand, DemandHistory history, ClusterTime now)
    {
        (ScalingPolicy policy, int count) = (service.Spec.Scaling!, service.Spec.Replicas);
        int floor = scheduled?.Replicas ?? policy.Min;
        if (count < floor) return new(floor, Describe(scheduled!));
        if (NeedsTestTask(service) && service.Gate is null or { Dependency: "" }) return new(1, "an update needs a task to test the new version");
        if (count == 0) return demand.Waiting > 0 ? new(1, "a request is waiting") : new(0, "no request is waiting");
        if (demand.Tasks > count * UpAt)
        {
            return count < policy.Max
                ? new(Math.Min(policy.Max, Needed(demand.Tasks)), demand.Highest!.Text)
                : new(count, $"the load needs {Needed(demand.Tasks)} tasks, but {policy.Max} is the maximum");
        }

        if (count == floor)
            return new(count, count == policy.Min ? "that is the minimum" : Describe(scheduled!));
        if (demand.Missing is { } missing)
            return new(count, $"no task is removed while metrics are missing: {missing}");
        if (service.Update is { IsOpen: true }) return new(count, DuringUpdate);
        if (floor > 0 || Needed(demand.Tasks) > 1)
            return Lower(policy, count, Math.Max(floor, 1), demand, history, now);
        TimeSpan idle = now - (demand.LastUsed > history.CompleteSince ? demand.LastUsed : history.CompleteSince);
        return idle >= policy.IdleTime ? new(0, $"no request for {GoDuration.Format(policy.IdleTime)}")
            : count > 1 ? Lower(policy, count, 1, demand, history, now)
            : new(1, $"the last task is removed after {GoDuration.Format(policy.IdleTime)} without a request, "
                + $"of which {Seconds(idle)} have passed");
    }

    public static string Describe(ScheduledReplicas entry) => $"schedule '{ScalingSyntax.Format(entry)}'";

    /// <summary>Removes the tasks that were not needed at any time of the delay.</summary>
    private static ScalingDecision Lower(
        ScalingPolicy policy, int count, int floor, Demand demand, DemandHistory history, ClusterTime now)
    {
        if (Needed(demand.Tasks) >= count) return new(count, "the load is within the target");
        bool isClear = history.HighestSince(now + -policy.DownDelay) <= history.Peak * ClearDrop;
        TimeSpan delay = isClear ? policy.DownDelay : LongDelayOf(policy);
        int needed = Math.Max(floor, Needed(history.HighestSince(now + -delay)));
        if (needed < count && now - history.CompleteSince >= delay)
        {
            return new(needed, demand.Highest is { } figure
                ? $"lower load for {GoDuration.Format(delay)}: {figure.Text}"
                : "no target requires more tasks");
        }

        TimeSpan expected = demand.Tasks <= history.Peak * ClearDrop ? policy.DownDelay : delay;
        return new(count, $"scaling down if the load stays this low for {GoDuration.Format(expected)}");
    }

    private static int Needed(double tasks) => (int)Math.Min(Math.Ceiling(tasks / FitsUpTo), int.MaxValue);

    private static string Seconds(TimeSpan time) => GoDuration.Format(TimeSpan.FromSeconds((long)time.TotalSeconds));
}
