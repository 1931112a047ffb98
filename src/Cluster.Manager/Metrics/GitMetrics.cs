using Cluster.Metrics;
using Cluster.Model.Git;
using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>Metrics of the stacks that follow Git. They come from the store, so they outlast a leader.</summary>
internal static class GitMetrics
{
    public static void Write(MetricsText text, StoreView committed)
    {
        StackRecord[] stacks = [.. committed.Stacks.Where(static stack => stack is { Removing: false, Git: not null })];
        Gauge(
            "cluster_stack_git_failing",
            "1 while the remote of a stack that follows Git cannot be read, or its newest commit has failed.",
            static git => git.Problem.Length > 0 ? 1 : 0
        );
        Gauge("cluster_stack_git_paused", "1 while syncing is paused.", static git => git.IsPaused ? 1 : 0);
        Gauge(
            "cluster_stack_git_drifted_objects",
            "Objects of the stack that differ from the commit that was last synced.",
            static git => git.Drift.Count
        );
        Gauge(
            "cluster_stack_git_last_sync_timestamp_seconds",
            "When the last successful sync ended, as Unix time; 0 if there is none.",
            static git => UnixTime.Of(git.SyncedAt)
        );

        void Gauge(string name, string help, Func<GitSync, double> valueOf) =>
            text.Gauge(name, help, stacks.Select(stack => new Sample(valueOf(stack.Git!), [("stack", stack.Name)])));
    }
}
