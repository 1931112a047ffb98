using Cluster.Model.Parsing;

namespace Cluster.Model.Logs;

/// <summary>
/// What each node retains of the logs of removed tasks. Null means the default, and zero turns retention off.
/// </summary>
public readonly record struct LogRetention(TimeSpan? Age, long? Bytes)
{
    private const long DefaultBytes = 1L << 30;

    private static readonly TimeSpan DefaultAge = TimeSpan.FromDays(7);
    private static readonly TimeSpan LongestAge = TimeSpan.FromDays(3650);

    /// <summary>Counted from the removal of the task's record.</summary>
    public TimeSpan MaxAge => Age ?? DefaultAge;

    public long MaxBytes => Bytes ?? DefaultBytes;

    public bool IsOff => MaxAge == TimeSpan.Zero || MaxBytes == 0;

    public ClusterError? Validate()
    {
        if (MaxAge < TimeSpan.Zero || MaxAge > LongestAge)
        {
            return ClusterError.Invalid($"log retention {GoDuration.Format(MaxAge)} is not allowed: 0 to 3650d");
        }

        // A small number is a size whose unit was forgotten, and would delete everything.
        return MaxBytes is 0 or >= 1 << 20
            ? null
            : ClusterError.Invalid($"log retention size {ByteSize.Format(MaxBytes)} is not allowed: 0, or at least 1m");
    }
}
