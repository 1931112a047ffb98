using Cluster.Model.Parsing;

namespace Cluster.Model.Problems;

/// <summary>The thresholds of problems that users can change. Zero means the default.</summary>
/// <param name="DiskPercent">How full a node's disk may be.</param>
/// <param name="OverdueAfter">How long after it was due a scheduled job may be without a successful run.</param>
/// <param name="MaintenanceTimeout">How long the effects of a drain, a reboot or an upgrade are expected.</param>
/// <param name="EventDuration">How long a single event, such as a failover with lost writes, stays a problem.</param>
public readonly record struct ProblemLimits(
    int DiskPercent,
    TimeSpan OverdueAfter,
    TimeSpan MaintenanceTimeout,
    TimeSpan EventDuration
)
{
    private const int MinDiskPercent = 10;
    private const int MaxDiskPercent = 99;

    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    /// <summary>Returns the limits with the default in place of each zero.</summary>
    public ProblemLimits OrDefaults() =>
        new(
            DiskPercent == 0 ? 90 : DiskPercent,
            OverdueAfter == TimeSpan.Zero ? TimeSpan.FromHours(3) : OverdueAfter,
            MaintenanceTimeout == TimeSpan.Zero ? TimeSpan.FromMinutes(15) : MaintenanceTimeout,
            EventDuration == TimeSpan.Zero ? TimeSpan.FromHours(1) : EventDuration
        );

    public ClusterError? Validate()
    {
        ProblemLimits limits = OrDefaults();
        if (limits.DiskPercent is < MinDiskPercent or > MaxDiskPercent)
        {
            return ClusterError.Invalid(
                $"problem disk percent {DiskPercent} is not allowed: {MinDiskPercent} to {MaxDiskPercent}"
            );
        }

        return Check("problem overdue time", limits.OverdueAfter)
            ?? Check("problem maintenance timeout", limits.MaintenanceTimeout)
            ?? Check("problem event duration", limits.EventDuration);
    }

    private static ClusterError? Check(string setting, TimeSpan value)
    {
        if (value >= Shortest && value <= Longest)
        {
            return null;
        }

        string allowed = $"{GoDuration.Format(Shortest)} to {GoDuration.Format(Longest)}";
        return ClusterError.Invalid($"{setting} {GoDuration.Format(value)} is not allowed: {allowed}");
    }
}
