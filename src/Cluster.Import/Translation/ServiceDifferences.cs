using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Import.Translation;

/// <summary>
/// Notes where a service behaves differently than in Docker, and removes the settings that have no effect.
/// </summary>
internal static class ServiceDifferences
{
    public static ServiceSpec Apply(ServiceSpec service, Remarks remarks)
    {
        NotePrivileges(service.Container, remarks);
        if (service.Resources is { Limits.MemoryBytes: > 0, SwapBytes: null })
        {
            remarks.Note("it gets no swap beyond its memory limit");
        }

        if (service.Labels.Items.Keys.Concat(service.Container.Labels.Items.Keys).Any(IsTraefikLabel))
        {
            remarks.Note("its Traefik labels become routes only with 'cluster route config --traefik-labels'");
        }

        if (service is { Network: not NetworkMode.Bridge, Ports.IsEmpty: false })
        {
            remarks.Note("its published ports are left out: they have no effect with the network host or none");
            service = service with { Ports = [] };
        }

        if (
            service.Container.HealthCheck is null
            && service.Ports.Any(static port => port.Protocol == PortProtocol.Tcp)
        )
        {
            remarks.Note(
                "unless its image has a health check, a task is running only once it listens on its published port"
            );
        }

        return service with
        {
            LogDriver = Supported(service.LogDriver, remarks),
        };
    }

    public static bool IsTraefikLabel(string key) => key.StartsWith("traefik.", StringComparison.OrdinalIgnoreCase);

    /// <summary>A name without a value makes Docker remove the image's variable.</summary>
    public static void NoteUnsetVariables(IEnumerable<string> env, Remarks remarks)
    {
        foreach (string name in env.Where(static variable => !variable.Contains('=')))
        {
            remarks.Note($"the variable {name} has no value and is left out, so a value from the image applies");
        }
    }

    public static void NoteChosenPort(PortSpec port, Remarks remarks) =>
        remarks.Note(
            port.PublishedPort > 0
                ? $"port {port.TargetPort} stays published on {port.PublishedPort}, which Docker chose"
                : $"port {port.TargetPort} is published on a new free port"
        );

    private static void NotePrivileges(ContainerSpec container, Remarks remarks)
    {
        if (string.Join(',', container.NeededPrivileges()) is { Length: > 0 } needed)
        {
            remarks.Note($"it runs only on nodes with 'clusterd --allow {needed}'");
        }

        bool isAdmin = container.CapabilityAdd.Any(static name =>
            CapabilityName.Normalise(name) is "SYS_ADMIN" or CapabilityName.All
        );
        bool losesProfile = isAdmin || container.Privileges.HasHostProcesses;
        if (container.Privileges.AppArmorProfile is not ("" or Privileges.NoAppArmorProfile))
        {
            remarks.Note($"the AppArmor profile {container.Privileges.AppArmorProfile} must be loaded on the nodes");
        }
        else if (losesProfile && container.Privileges is { HasAll: false, AppArmorProfile: "" })
        {
            remarks.Note("with SYS_ADMIN or the host's PID namespace it gets no default AppArmor profile");
        }
    }

    private static LogDriver? Supported(LogDriver? driver, Remarks remarks)
    {
        if (driver is null)
        {
            return null;
        }

        if (LogDriver.OptionsOf(driver.Name) is not { } known)
        {
            remarks.Note(
                $"the log driver {driver.Name} is not supported: logs stay on the nodes, for 'cluster service logs'"
            );
            return null;
        }

        foreach (string option in driver.Options.Items.Keys.Except(known))
        {
            remarks.NoteDropped($"the log option {option}");
        }

        return driver with
        {
            Options = Labels.From(driver.Options.Items.Where(option => known.Contains(option.Key))),
        };
    }
}
