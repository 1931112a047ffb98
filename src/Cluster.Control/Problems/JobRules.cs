using Cluster.Model.Backups;
using Cluster.Model.Parsing;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>Finds jobs, backups and restore drills that fail, or that have not succeeded in time.</summary>
internal static class JobRules
{
    public static Symptom? FindFailure(Situation situation, ServiceFacts facts)
    {
        if (facts.Service is not { Job: { } job, IsRunSkipped: false } service)
        {
            return null;
        }

        string kind = FailureKindOf(service);
        if (FindFailureReason(job, facts) is not { } reason)
        {
            // A new run counts its attempts anew, but only a success shows that the job works.
            ProblemRecord? known = situation.Known(kind, service.Id);
            bool hasSucceeded = job.LastSuccess()?.EndedAt >= known?.Since;
            return job.Present is { State: JobRunState.Running } && !hasSucceeded ? Symptom.Keep(known) : null;
        }

        return Symptom
            .Of(kind, service)
            .Critical(kind != ProblemKinds.JobFailed)
            .Says($"{NameOf(service)} has failed", reason, $"cluster service logs --tail 50 {service.Spec.Name}");
    }

    /// <summary>This also covers runs that hang, wait for a node or are skipped.</summary>
    public static Symptom? FindOverdue(Situation situation, ServiceFacts facts)
    {
        if (facts.Service is not { Spec.Schedule: not null, Job: { } job } service)
        {
            return null;
        }

        TimeSpan limit = situation.Limits.OverdueAfter;
        if (job.Overdue(situation.Now, lead: situation.Now - situation.WallClock) < limit)
        {
            return null;
        }

        bool isBackup = BackupJob.Of(service.Spec.Labels) is not null;
        string progress = job.Present is { State: JobRunState.Running } ? "; its current run has not ended" : "";
        return Symptom
            .Of(isBackup ? ProblemKinds.BackupOverdue : ProblemKinds.JobOverdue, service)
            .Critical(isBackup)
            .Says(
                $"{NameOf(service)} is overdue",
                $"no run has succeeded within {GoDuration.Format(limit)} after one was due{progress}",
                $"cluster service runs {service.Spec.Name}"
            ) with
        {
            Causes = [facts.IdOf(FailureKindOf(service)), facts.IdOf(ProblemKinds.MissingReplicas)],
        };
    }

    public static string FailureKindOf(ServiceRecord service) =>
        service.Spec switch
        {
            var spec when BackupLabels.IsBackup(spec) => ProblemKinds.BackupFailed,
            var spec when BackupLabels.DrillOf(spec) is not null => ProblemKinds.DrillFailed,
            _ => ProblemKinds.JobFailed,
        };

    private static string? FindFailureReason(JobStatus job, ServiceFacts facts)
    {
        if (Teams.TeamBackups.LacksRepository(facts.Service.Spec))
        {
            return BackupJobs.NoClusterRepository;
        }

        // By default a job is retried without end, so its run never fails.
        if (facts.Restarted is [var slot, ..])
        {
            return $"its task keeps failing: {CrashRules.DescribeEnd(slot.LastEnded)}";
        }

        // An earlier failure that is still a problem is kept. One that a rollback has settled does not return.
        if (job.Present is { State: JobRunState.Running } && facts.Service.Spec.Schedule is null)
        {
            return null;
        }

        if (job.IsFailing() && DrillResult.Of(facts.Service, job.LastFailure()) is { Error.Length: > 0 } drill)
        {
            return drill.Error;
        }

        return job.IsFailing() ? $"its last finished run failed: {job.LastFailure()!.Message}" : null;
    }

    private static string NameOf(ServiceRecord service) =>
        BackupJob.Of(service.Spec.Labels) switch
        {
            null when BackupLabels.DrillOf(service.Spec) is { } drill => $"restore drill {drill}",
            null => $"job {service.Spec.Name}",
            { Kind: BackupJob.OfCluster } => "the backup of the cluster",
            var backup => $"the backup of volume {backup.Volume}",
        };
}
