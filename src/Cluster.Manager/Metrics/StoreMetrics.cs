using Cluster.Metrics;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>Metrics on the size of this manager's copy of the cluster state, in memory and on disk.</summary>
internal static class StoreMetrics
{
    public static void Write(MetricsText text, StoreSnapshot committed, int maxRequests)
    {
        text.Gauge("cluster_store_version", "Version of the cluster state, which increases with each change.", committed.Version);
        text.Gauge(
            "cluster_store_rows", "Rows of the state, by table.",
            StoreView.Tables.Select(table => new Sample(committed.CountOf(table), ("table", NameOf(table)))));
        text.Gauge("cluster_store_requests_limit", "Maximum number of rows in the table 'requests', which makes retries safe.", maxRequests);
    }

    /// <param name="text">Receives the metrics.</param>
    /// <param name="directory">The directory of the log and snapshots.</param>
    /// <param name="entries">The number of entries in the log.</param>
    public static void WriteDisk(MetricsText text, string directory, ulong entries)
    {
        text.Gauge("cluster_raft_log_entries", "Entries of the log that have not been compacted into a snapshot yet.", entries);
        text.Gauge(
            "cluster_raft_disk_bytes", "Disk space used by the log and snapshots, including preallocated space.",
            new DirectoryInfo(directory).EnumerateFiles().Sum(SizeOf));
        text.Gauge("cluster_raft_disk_free_bytes", "Free space on the disk that holds the log.", new DriveInfo(directory).AvailableFreeSpace);
    }

    private static long SizeOf(FileInfo file)
    {
        try
        {
            return file.Length;
        }
        catch (FileNotFoundException)
        {
            return 0; // a snapshot has just replaced it
        }
    }

    /// <summary>The label of a table is public, so it does not follow the name in the source.</summary>
    private static string NameOf(Table table) => table == Table.Secrets
        ? "files"
        : string.Concat(table.ToString().Select(
            static (c, i) => (char.IsAsciiLetterUpper(c) && i > 0 ? "_" : "") + char.ToLowerInvariant(c)));
}
