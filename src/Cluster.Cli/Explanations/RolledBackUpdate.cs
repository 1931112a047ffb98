using Cluster.Client.Explanations;
using Cluster.Model.Objects;
using Cluster.Model.States;

namespace Cluster.Cli.Explanations;

/// <summary>Explains when and why a service's last update was rolled back, with the last lines of the task that failed.</summary>
internal static class RolledBackUpdate
{
    private const string Prefix = "rolled back";

    /// <summary>Returns nothing unless the update was rolled back. Leaves out the lines of a task that one of the troubles shows.</summary>
    public static async Task<IReadOnlyList<string>> TellAsync(
        DaemonConnection daemon, ServiceRecord service, IEnumerable<TaskRecord> tasks, IEnumerable<TaskDiagnosis> troubles, TimeProvider time,
        CancellationToken ct)
    {
        if (service.Update is not { State: UpdateState.RollbackStarted or UpdateState.RollbackCompleted } update) return [];
        string why = update.Message.StartsWith(Prefix, StringComparison.Ordinal) ? update.Message[Prefix.Length..] : $": {update.Message}";
        string summary = $"its last update was rolled back {HumanText.Ago(update.StartedAt, time).ToLowerInvariant()}{why.ReplaceLineEndings(" ")}";

        // Only the newest task of another template can be the update's: an older one is of a revision that has nothing to do with it.
        TaskRecord[] others = [.. tasks.Where(task => task.Template != service.Template)];
        TaskRecord? newest = others.MaxBy(static task => task.Meta.CreatedVersion);
        TaskRecord? failed = others.Where(task => task.Template == newest?.Template && task.Status.State == TaskState.Failed)
            .MaxBy(static task => task.Status.Since);
        if (failed is null || troubles.Any(trouble => trouble.Ended == failed)) return [summary];
        return [summary, .. await LastLines.TellAsync(daemon, service.Spec.Name, failed, ct)];
    }
}
