using System.Globalization;

namespace Cluster.Model.Volumes;

/// <summary>What the command line and the managers both know about the jobs that run restic.</summary>
public static class BackupJobs
{
    /// <summary>Marks a job that a command runs once and then removes. The managers remove it if that fails.</summary>
    public const string TemporaryLabel = "cluster.backup.temporary";

    /// <summary>The series of the backups that <c>volume backup create</c> makes.</summary>
    public const string DefaultSeries = "volume";

    /// <summary>A run that hangs ends before the next nightly one is due.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(12);

    /// <summary>A job that is stopped waits up to 5 s for restic to end, and 20 s for the removal of its lock.</summary>
    public static readonly TimeSpan StopGracePeriod = TimeSpan.FromSeconds(30);

    /// <summary>The end of the script that commit d3ed8b64 gave its jobs. It misses changes, and has no timeout.</summary>
    private const string FirstScript = """
        volume=$1; shift
        restic cat config >/dev/null 2>/tmp/why || restic init || (cat /tmp/why >&2; exit 1)
        restic unlock --quiet
        restic backup --host "$volume" --ignore-inode /data
        [ $# = 0 ] || restic forget --quiet --host "$volume" --prune "$@"
        """;

    /// <summary>Returns the command of a container that runs a script after <see cref="BackupScripts.Prelude"/>.</summary>
    public static ValueList<string> CommandOf(string script) =>
        ["/bin/sh", "-ec", BackupScripts.Prelude + script, "backup"];

    /// <param name="timeout">Zero means no limit.</param>
    public static string TimeoutSetting(TimeSpan timeout) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{BackupScripts.TimeoutVariable}={(long)Math.Ceiling(timeout.TotalSeconds)}"
        );

    /// <summary>Whether this is a scheduled backup with the first script. One that a user has edited is not.</summary>
    public static bool IsOutdated(ServiceSpec spec) =>
        spec is { Schedule: not null, Container.Command: [_, _, var script, _] }
        && spec.Labels.Get(VolumeSnapshotNames.BackupLabel) is not null
        && script.EndsWith(FirstScript, StringComparison.Ordinal);

    /// <summary>Returns an outdated job with the current script, which takes the same arguments and secrets.</summary>
    public static ServiceSpec Upgrade(ServiceSpec spec) =>
        spec with
        {
            Container = spec.Container with
            {
                Command = CommandOf(BackupScripts.Backup),
                StopGracePeriod = spec.Container.StopGracePeriod ?? StopGracePeriod,
                Env =
                [
                    .. spec.Container.Env,
                    TimeoutSetting(DefaultTimeout),
                    $"{BackupScripts.SeriesVariable}={DefaultSeries}",
                ],
            },
        };
}
