namespace Cluster.Agent.Import;

/// <summary>This node's volumes as the targets of imports. Failures are <see cref="Runtime.RuntimeException"/>s.</summary>
public interface ISyncTargets
{
    /// <summary>Changes nothing. The volume need not exist.</summary>
    Task<TargetSpace> MeasureAsync(string volume, CancellationToken ct);

    /// <summary>
    /// Creates the volume if necessary, applies the plan, runs the writer, and syncs the files to disk. The volume must
    /// be unused, and new containers wait.
    /// </summary>
    /// <returns>The mark: a time after all changes of the writer, and before all later ones.</returns>
    Task<DateTimeOffset> WriteAsync(SyncPlan plan, Func<SyncTarget, Task> writeAsync, CancellationToken ct);

    Task<TargetChanges> FindChangesAsync(string volume, DateTimeOffset mark, CancellationToken ct);
}

/// <param name="Volume">The volume's name.</param>
/// <param name="Labels">The labels of a volume that is created.</param>
/// <param name="Mark">The result of the previous pass. No file is settled if the volume has changed since.</param>
/// <param name="Files">The source's entries by relative path, in which each character stands for one byte.</param>
public sealed record SyncPlan(
    string Volume,
    Labels Labels,
    DateTimeOffset Mark,
    IReadOnlyDictionary<string, PlannedFile> Files
);

/// <summary>See <c>SyncFile</c> in <c>volume_sync.proto</c>. The default stands for a file that the source lacks.</summary>
public readonly record struct PlannedFile(bool IsSettled, int LinkGroup, string? FormerPath);

/// <param name="Path">The volume's directory.</param>
/// <param name="WorkPath">A temporary directory outside the volume.</param>
/// <param name="RequireWritable">Throws if the disk is almost full, or something else has begun to use the volume.</param>
public sealed record SyncTarget(string Path, string WorkPath, Action RequireWritable);

public sealed record TargetSpace(long FreeBytes, long UsedBytes, bool HasFiles);

public sealed record TargetChanges(long Count, long SizeBytes, DateTimeOffset Newest, IReadOnlyList<string> Examples);
