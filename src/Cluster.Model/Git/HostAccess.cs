using Cluster.Model.Backups;
using Cluster.Model.SystemCalls;
using Cluster.Model.Validation;
using Cluster.Model.Volumes;

namespace Cluster.Model.Git;

/// <summary>
/// Finds the settings with which a service reaches the files, processes or daemon of its node. Whoever can push to a
/// repository may use them only if the stack's <see cref="GitSource"/> allows it.
/// </summary>
public static class HostAccess
{
    private static readonly string[] LogFileOptions = [LogDriver.TlsRoots, LogDriver.TlsCertificate, LogDriver.TlsKey];

    /// <summary>Returns the error for the first service with host access, or null.</summary>
    public static ClusterError? Check(StackSpec stack)
    {
        foreach (ServiceSpec service in stack.Services)
        {
            if (Find(service).FirstOrDefault() is { } setting)
            {
                return Refuse(service.Name, setting);
            }
        }

        return null;
    }

    public static ClusterError Refuse(string service, string setting) =>
        ClusterError.FailedPrecondition(
            $"service {service}: {setting} gives the repository access to the host: "
                + "remove it, or deploy the stack with --git-allow-host-access"
        );

    /// <summary>The option <c>bind</c> mounts a directory whatever the type is, and a placeholder may expand to it.</summary>
    private static bool IsOfHost(VolumeStorage storage)
    {
        bool mayBind =
            storage.Options.Contains("bind", StringComparison.Ordinal)
            || storage.Options.Contains(TextRules.Placeholder, StringComparison.Ordinal);
        return mayBind || storage.IsDirectory || storage.IsOfNode;
    }

    private static IEnumerable<string> Find(ServiceSpec service)
    {
        ContainerSpec container = service.Container;
        foreach (Mount mount in container.Mounts)
        {
            if (mount.Type == MountType.Bind)
            {
                yield return $"the bind mount at {mount.Target}";
            }

            if (mount.Storage is { } storage && IsOfHost(storage))
            {
                yield return $"the driver_opts of the volume at {mount.Target}";
            }
        }

        if (service.Network == NetworkMode.Host)
        {
            yield return "the host network";
        }

        if (!container.Privileges.Devices.IsEmpty)
        {
            yield return "a device";
        }

        if (container.NeededPrivileges().Any())
        {
            yield return "privileged mode, a host namespace or a wider seccomp profile";
        }

        foreach (string capability in ContainerCapabilities.Of(container).Except(ContainerCapabilities.Default))
        {
            yield return $"the capability {capability}";
        }

        // Two labels mount the daemon's socket or the node's libraries. The others make the service the cluster's backup job or a drill.
        foreach (
            string label in (string[])[BackupLabels.Cli, BackupLabels.Engine, BackupLabels.Schedule, BackupLabels.Drill]
        )
        {
            if ((container.Labels.Get(label) ?? service.Labels.Get(label)) is not null)
            {
                yield return $"the label {label}";
            }
        }

        Labels logOptions = service.LogDriver?.Options ?? Labels.Empty;
        foreach (string option in LogFileOptions.Where(name => logOptions.Get(name) is not null))
        {
            yield return $"the log option {option}";
        }

        if (logOptions.Get("syslog-address")?.StartsWith("unix", StringComparison.OrdinalIgnoreCase) == true)
        {
            yield return "a unix socket as syslog-address";
        }
    }
}
