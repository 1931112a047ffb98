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

    /// <summary>Whether the spec is that of a scheduled job, which goes wherever the cluster's backups go.</summary>
    public static bool FollowsCluster(ServiceSpec spec) =>
        spec.Schedule is not null && spec.Labels.Get(BackupLabels.SharedFor) is not null;

    /// <summary>Whether <see cref="Follow"/> has taken the repository away, so that every run fails.</summary>
    public static bool LacksRepository(ServiceSpec spec) => FollowsCluster(spec) && spec.Container.Secrets.IsEmpty;

    /// <summary>Adds the repository to a job that asks for it. Any other spec stays as it is.</summary>
    public static Result<ServiceSpec> WithRepository(StoreView view, ServiceSpec spec)
    {
        if (spec.Labels.Get(BackupLabels.SharedFor) is null)
        {
            return spec;
        }

        if (BackupLabels.FindScheduledJob(view.Services)?.Spec is not { } schedule)
        {
            return ClusterError.FailedPrecondition(BackupJobs.NoClusterRepository);
        }

        ServiceSpec job = WithoutRepository(spec);
        TeamShare share = ShareOf(view, job);

        // A restore writes files that the team has chosen, so it can write nothing else: not even a cache.
        bool isRestore = job.Container.Command is [.., BackupActions.Restore];
        IEnumerable<string> settings = schedule.Container.Env.Where(setting =>
            !IsTimeout(setting) && !(isRestore && setting == BackupJobLayout.CacheSetting)
        );
        IEnumerable<Mount> mounts = schedule
            .Container.Mounts.Where(static mount => !IsData(mount))
            .Select(mount => mount with { ReadOnly = mount.ReadOnly || isRestore });
        return job with
        {
            Labels = job.Labels.With(BackupLabels.Address, schedule.Labels.Get(BackupLabels.Address) ?? ""),
            Container = job.Container with
            {
                Env =
                [
                    .. settings,
                    .. job.Container.Env,
                    $"{BackupJobLayout.SeriesVariable}={TeamShare.Series}",
                    $"{BackupJobLayout.TagsVariable}={share.OwnTag}",
                    $"{BackupJobLayout.MustExistVariable}=1",
                    share.Setting,
                ],
                Mounts = [.. job.Container.Mounts, .. mounts],
                ReadOnlyRoot = isRestore,
                Secrets = schedule.Container.Secrets,
            },
        };
    }

    /// <summary>
    /// Returns such a job as it has to be now. Without a scheduled backup the team could not restore what the job saves, so
    /// the job loses the repository, and its runs fail with that reason.
    /// </summary>
    public static ServiceSpec Follow(StoreView view, ServiceSpec spec)
    {
        if (WithRepository(view, spec) is { IsOk: true } complete)
        {
            return complete.Value;
        }

        ContainerSpec container = WithoutRepository(spec).Container;
        return spec with { Container = container with { Env = [.. container.Env, ShareOf(view, spec).Setting] } };
    }

    /// <summary>Returns the part of such a job that the team decides.</summary>
    public static ServiceSpec WithoutRepository(ServiceSpec job) =>
        job with
        {
            Labels = job.Labels.Without(BackupLabels.Address),
            Container = job.Container with
            {
                Env = [.. job.Container.Env.Where(IsTimeout)],
                Mounts = [.. job.Container.Mounts.Where(IsData)],
                ReadOnlyRoot = false,
                Secrets = [],
            },
        };

    private static TeamShare ShareOf(StoreView view, ServiceSpec job) =>
        new(
            view.Cluster!.Id.ToString(),
            job.Labels.Get(BackupLabels.Stack) ?? "",
            job.Labels.Get(BackupLabels.SharedFor) ?? ""
        );

    private static bool IsData(Mount mount) => mount.Target == BackupJobLayout.Data;

    private static bool IsTimeout(string setting) => setting.StartsWith(TimeoutPrefix, StringComparison.Ordinal);
}
