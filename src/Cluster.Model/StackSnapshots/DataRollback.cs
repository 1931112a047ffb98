namespace Cluster.Model.StackSnapshots;

/// <summary>A rollback with data that has begun and not ended. Stored since <see cref="FeatureLevels.Third"/>.</summary>
/// <param name="Target">The revision and the data to restore.</param>
/// <param name="KeepAs">The name of the snapshots that keep the replaced data.</param>
/// <param name="Owner">A random id of the command that may take the next step. Empty if only a user may resume it.</param>
public sealed record DataRollback(StackSnapshot Target, string KeepAs, string Owner)
{
    /// <summary>Whether the <see cref="KeepAs"/> snapshots are complete, so that volumes may have been replaced.</summary>
    public bool IsRestoring { get; init; }

    /// <summary>
    /// A restored state may have a rollback that had ended, so the volumes may have writes that <see cref="KeepAs"/>
    /// lacks. Snapshots of this name keep them. Otherwise empty. Stored since <see cref="FeatureLevels.Fourth"/>.
    /// </summary>
    public string SetAsideAs { get; init; } = "";

    /// <summary>Whether the volumes may no longer have the data of the stack's current revision.</summary>
    public bool MayHaveReplaced => IsRestoring || Owner.Length == 0 || SetAsideAs.Length > 0;

    /// <summary>Says why nothing of the stack runs, and how to end that.</summary>
    public static string Describe(string stack) =>
        $"stack {stack} is stopped until its rollback with data has ended: "
        + $"'cluster stack rollback --with-data {stack}' resumes it, and --abort undoes it";
}
