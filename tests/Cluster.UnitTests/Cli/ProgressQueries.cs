using Cluster.Client.Services;
using Cluster.Model.Health;
using Cluster.Model.Objects;

namespace Cluster.UnitTests.Cli;

/// <summary>The two ends of a command's wait.</summary>
internal static class ProgressQueries
{
    public static bool IsConverged(this ServiceProgress progress) =>
        progress is { Rollout.Stage: RolloutStage.Reached, HasStoppingTasks: false };

    public static TaskRecord? GivenUp(this ServiceProgress progress) =>
        progress.Rollout.Stage == RolloutStage.GivenUp ? progress.Rollout.GivenUp : null;
}
