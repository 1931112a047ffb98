namespace Cluster.Model.Specs;

/// <summary>Defines the cron schedule of a job.</summary>
public sealed record JobSchedule
{
    /// <summary>
    /// Minute, hour, day of the month, month and day of the week, such as <c>0 3 * * *</c>. An optional seconds field
    /// may come first.
    /// </summary>
    public required string Cron { get; init; }

    /// <summary>The schedule's time zone, such as <c>Europe/Berlin</c>. Empty means UTC.</summary>
    public string TimeZone { get; init; } = "";

    /// <summary>The action when a run is due while the previous one is still in progress.</summary>
    public OverlapPolicy Overlap { get; init; } = OverlapPolicy.Skip;

    /// <summary>The action when a run was missed because there was no leader.</summary>
    public MissedRunPolicy Missed { get; init; } = MissedRunPolicy.Run;
}
