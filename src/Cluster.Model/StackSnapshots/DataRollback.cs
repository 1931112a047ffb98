namespace Cluster.Model.StackSnapshots;

/// <summary>A rollback with data that has begun and not ended. Stored since <see cref="FeatureLevels.Third"/>.</summary>
/// <param name="Target">The revision and the data to restore.</param>
/// <param name="KeepAs">The name of the snapshots that keep the replaced data.</param>
/// <param name="Owner">A random id of the command that may take the next step. Empty if only a user may resume it.</param>
public sealed record DataRollback(StackSnapshot Target, string KeepAs, string Owner)
{
    /// <summary>Whether the <see cref="KeepAs"/> snapshots are complete, so that volumes may have been replaced.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>Says why nothing of the stack runs, and how to end that.</summary>
    public static string Describe(string stack) =>
        $"stack {stack} is stopped until its rollback with data has ended: "
        + $"'cluster stack rollback --with-data {stack}' resumes it, and --abort undoes it";
}
