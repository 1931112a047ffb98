using System.Security.Cryptography;
using System.Text;
using Cluster.Model.Backups;

namespace Cluster.Model.Volumes;

/// <summary>Recognizes the scheduled backups of volumes that run a shell script, and moves them to the engine. Pure.</summary>
public static class BackupJobUpgrade
{
    /// <summary>The end of the script that commit d3ed8b64 gave its jobs. It misses changes, and has no timeout.</summary>
    private const string SecondReleaseScript = """
        volume=$1; shift
        restic cat config >/dev/null 2>/tmp/why || restic init || (cat /tmp/why >&2; exit 1)
        restic unlock --quiet
        restic backup --host "$volume" --ignore-inode /data
        [ $# = 0 ] || restic forget --quiet --host "$volume" --prune "$@"
        """;

    /// <summary>The SHA-256 hash of the script that commit 3f94be66 gave its jobs.</summary>
    private const string ThirdReleaseScriptHash = "00a642c216d721ffcba0b6b577e64a8a900ce43b456da1e62ebf09a0537bd336";

    /// <summary>A job whose script, repository or password file a user has edited is not outdated.</summary>
    public static bool IsOutdated(ServiceSpec spec)
    {
        if (spec.Schedule is null || spec.Labels.Get(VolumeSnapshotNames.BackupLabel) is null)
        {
            return false;
        }

        if (spec.Container.Command is not ["/bin/sh", "-ec", var script, BackupActions.Backup])
        {
            return false;
        }

        bool isKnown =
            IsOfSecondRelease(script)
            || spec.Container.Command == OlderNodeCommand.Of(BackupActions.Backup)
            || Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(script))) == ThirdReleaseScriptHash;
        return isKnown && HasOriginalRepository(spec);
    }

    /// <summary>Returns what replaces an outdated job now, or null if it stays until more nodes are upgraded.</summary>
    public static ServiceSpec? Upgrade(ServiceSpec spec, IEnumerable<NodeRecord> nodes)
    {
        ContainerSpec container = BackupJobs.WithEngine(spec.Container, BackupActions.Backup) with
        {
            StopGracePeriod = spec.Container.StopGracePeriod ?? BackupJobs.StopGracePeriod,
        };
        container = WithDefault(container, BackupJobs.TimeoutSetting(BackupJobs.DefaultTimeout));
        container = WithDefault(container, $"{BackupJobLayout.SeriesVariable}={BackupJobs.DefaultSeries}");
        container = WithDefault(
            container,
            $"{BackupJobLayout.AddressVariable}={spec.Labels.Get(BackupLabels.Address)}"
        );
        ServiceSpec upgraded = BackupJobs.FitTo(spec with { Container = container }, nodes);

        // On older nodes, only the script that misses changes is worse than what would replace it.
        bool isBetter = BackupJobs.NeedsEngine(upgraded.Container) || IsOfSecondRelease(spec.Container.Command[2]);
        return isBetter ? upgraded : null;
    }

    private static bool IsOfSecondRelease(string script) =>
        script.EndsWith(SecondReleaseScript, StringComparison.Ordinal);

    /// <summary>The scripts leave these settings to restic, which accepts more than the engine does.</summary>
    private static bool HasOriginalRepository(ServiceSpec spec)
    {
        ValueList<string> variables = spec.Container.Env;
        bool isMounted = variables.Contains($"{BackupJobLayout.LocationVariable}={BackupJobLayout.Repository}");
        bool isRemote = variables.Contains(
            $"{BackupJobLayout.LocationVariable}={spec.Labels.Get(BackupLabels.Address)}"
        );
        return (isMounted || isRemote) && variables.Contains(BackupJobLayout.PasswordSetting);
    }

    private static ContainerSpec WithDefault(ContainerSpec container, string setting)
    {
        string name = setting[..(setting.IndexOf('=', StringComparison.Ordinal) + 1)];
        bool isSet = container.Env.Any(variable => variable.StartsWith(name, StringComparison.Ordinal));
        return isSet ? container : container with { Env = [.. container.Env, setting] };
    }
}
