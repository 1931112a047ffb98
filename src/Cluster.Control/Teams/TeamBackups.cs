using Cluster.Model.Backups;

namespace Cluster.Control.Teams;

/// <summary>
/// Lets the job of a team use the cluster's repository. The team asks for the job without a repository, and never gets
/// the credentials, which open the data of all stacks.
/// </summary>
public static class TeamBackups
{
    private const string TimeoutPrefix = $"{BackupJobLayout.TimeoutVariable}=";

    public static bool IsOfTeam(ServiceSpec spec) => spec.Labels.Get(BackupLabels.Stack) is not null;

    /// <summary>Adds the repository to a job that asks for it. Any other spec stays as it is.</summary>
    public static Result<ServiceSpec> WithRepository(StoreView view, ServiceSpec spec)
    {
        if (spec.Labels.Get(BackupLabels.SharedFor) is not { } volume)
        {
            return spec;
        }

        if (BackupLabels.FindScheduledJob(view.Services)?.Spec is not { } schedule)
        {
            return ClusterError.FailedPrecondition("the cluster has no scheduled backup: name a repository");
        }

        ServiceSpec job = WithoutRepository(spec);
        TeamShare share = new(view.Cluster!.Id.ToString(), job.Labels.Get(BackupLabels.Stack) ?? "", volume);
        return job with
        {
            Labels = job.Labels.With(BackupLabels.Address, schedule.Labels.Get(BackupLabels.Address) ?? ""),
            Container = job.Container with
            {
                Env =
                [
                    .. schedule.Container.Env.Where(static setting => !IsTimeout(setting)),
                    .. job.Container.Env,
                    $"{BackupJobLayout.SeriesVariable}={TeamShare.Series}",
                    $"{BackupJobLayout.TagsVariable}={share.OwnTag}",
                    $"{BackupJobLayout.MustExistVariable}=1",
                    share.Setting,
                ],
                Mounts = [.. job.Container.Mounts, .. schedule.Container.Mounts],
                Secrets = schedule.Container.Secrets,
            },
        };
    }

    /// <summary>Returns the part of such a job that the team decides.</summary>
    public static ServiceSpec WithoutRepository(ServiceSpec job) =>
        job with
        {
            Labels = job.Labels.Without(BackupLabels.Address),
            Container = job.Container with
            {
                Env = [.. job.Container.Env.Where(IsTimeout)],
                Mounts = [.. job.Container.Mounts.Where(static mount => mount.Target == BackupJobLayout.Data)],
                Secrets = [],
            },
        };

    private static bool IsTimeout(string setting) => setting.StartsWith(TimeoutPrefix, StringComparison.Ordinal);
}
