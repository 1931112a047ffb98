using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;

namespace Cluster.Cli.Explanations;

/// <summary>Describes how far a canary or blue-green update is.</summary>
internal static class TrialText
{
    /// <summary>Returns the present step with the rest of its pause, or null if the service has no trial.</summary>
    public static string? StepOf(ServiceRecord service, TimeProvider time)
    {
        if (service.Update is not { Trial: { } trial } update) return null;
        TimeSpan left = trial.EndOfPause(service.Spec.Update) - ClusterTime.FromUtc(time.GetUtcNow());
        string step = trial.Describe(service.Spec.Update);
        if (update.IsPaused) return $"{step} (paused)";
        long seconds = (long)left.TotalSeconds;
        return seconds > 0 ? $"{step} ({GoDuration.Format(TimeSpan.FromSeconds(seconds))} left)" : step;
    }

    /// <summary>Returns the lines of <c>explain</c>: the step, and the commands that help.</summary>
    public static IEnumerable<string> Explain(ServiceRecord service, TimeProvider time)
    {
        if (StepOf(service, time) is not { } step) yield break;
        string name = service.Spec.Name;
        yield return step;
        if (service.Update is { IsGoingOn: true, Trial.IsReached: true })
            yield return $"  'cluster service update --resume {name}' continues now";
        if (service.Update!.IsGoingOn) yield return $"  'cluster service update --abort {name}' rolls it back";
    }

    /// <summary>Returns the addition to a running task's state in <c>ps</c>; empty for ordinary traffic.</summary>
    public static string Of(ServiceRecord service, TaskRecord task) =>
        task is not { DesiredState: TaskState.Running, Status.State: TaskState.Running } ? ""
        : TaskTraffic.Of(service, task) switch
        {
            { CanaryShare: > 0 and var share } => $", canary ({share}%)",
            { TakesRequests: false } => ", no traffic",
            _ => "",
        };
}
