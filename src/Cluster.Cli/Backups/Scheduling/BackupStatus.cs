using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Model.Objects;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary>What <c>backup status</c> reports.</summary>
/// <param name="Job">The scheduled job.</param>
/// <param name="LeftOut">What the next backup would lack.</param>
internal sealed record BackupStatus(ServiceRecord Job, LeftOutData LeftOut)
{
    public JobRun? LastRun => Job.Job?.Present;

    public JobRun? LastSuccess => Job.Job?.LastSuccess();

    /// <summary>Why backups fail or wait. Empty if they do not.</summary>
    public string Problem { get; init; } = "";

    /// <summary>Whether the job's log has more about <see cref="Problem"/>.</summary>
    public bool IsProblemLogged { get; init; }

    public IReadOnlyList<DrillStatus> Drills { get; init; } = [];
}
