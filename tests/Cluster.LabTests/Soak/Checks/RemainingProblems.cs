using Cluster.LabTests.Soak.Recording;
using static System.FormattableString;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>Once the faults are repaired, all applications must work again, and all problems must end.</summary>
internal static class RemainingProblems
{
    public static IEnumerable<string> Find(IReadOnlyList<Entry> timeline) =>
        from recovery in timeline.OfType<RecoveryEnded>()
        from defect in Of(recovery)
        select Invariant($"{recovery.At:HH:mm:ss} the cluster has not recovered: {defect}");

    /// <summary>Returns nothing for a healthy cluster.</summary>
    public static IEnumerable<string> Of(RecoveryEnded recovery)
    {
        StatusSample status = recovery.Status;
        foreach (string stack in recovery.StacksDown)
            yield return $"{stack} is down";
        foreach (Problem problem in status.Problems.Where(static problem => !problem.IsBackground))
            yield return $"status shows {problem}";
        if (!status.HasAllNodes)
            yield return "a node is not ready, or a manager is not reachable";
        if (!status.HasAllTasks)
            yield return "a service lacks tasks";
        if (status.HasUnknowns)
            yield return "status cannot check everything";
    }
}
