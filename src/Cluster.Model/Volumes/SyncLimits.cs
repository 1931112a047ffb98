namespace Cluster.Model.Volumes;

/// <summary>Bounds the list of an imported volume's files, which the command line and the node keep in memory.</summary>
public static class SyncLimits
{
    private const int MaxFiles = 5_000_000;
    private const long MaxPathBytes = 512L << 20;

    /// <summary>Returns what a list has too much of, or null.</summary>
    public static string? Check(int files, long pathBytes) =>
        files > MaxFiles || pathBytes > MaxPathBytes
            ? $"more than {MaxFiles} files or {MaxPathBytes >> 20} MiB of paths: copy it with 'cluster volume load'"
            : null;
}
