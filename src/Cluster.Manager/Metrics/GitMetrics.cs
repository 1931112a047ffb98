using Cluster.Metrics;
using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>Metrics of the stacks that follow Git. They come from the store, so they outlast a leader.</summary>
internal static class GitMetrics
{
    public static void Write(MetricsText text, StoreView committed)
    {
        StackRecord[] stacks = [.. committed.Stacks.Where(static stack => stack is { Removing: false, Git: not null })];
        text.Gauge(
            "cluster_stack_git_failing",
            "1 while the remote of a stack that follows Git cannot be read, or its newest commit has failed.",
            stacks.Select(static stack => new Sample(stack.Git!.Problem.Length > 0 ? 1 : 0, LabelsOf(stack)))
        );
        text.Gauge(
            "cluster_stack_git_paused",
            "1 while syncing is paused.",
            stacks.Select(static stack => new Sample(stack.Git!.IsPaused ? 1 : 0, LabelsOf(stack)))
        );
        text.Gauge(
            "cluster_stack_git_drifted_objects",
            "Objects of the stack that differ from the commit that was last synced.",
            stacks.Select(static stack => new Sample(stack.Git!.Drift.Count, LabelsOf(stack)))
        );
        text.Gauge(
            "cluster_stack_git_last_sync_timestamp_seconds",
            "When the last successful sync ended, as Unix time; 0 if there is none.",
            stacks.Select(static stack => new Sample(UnixTime.Of(stack.Git!.SyncedAt), LabelsOf(stack)))
        );
    }

    private static (string Name, string Value)[] LabelsOf(StackRecord stack) => [("stack", stack.Name)];
}
