using Cluster.Model.Parsing;

namespace Cluster.Containers.Spec;

/// <summary>
/// Builds a container's sysctls. Only namespaced ones are allowed, since any other would change the host.
/// </summary>
internal static class Sysctls
{
    public static IReadOnlyDictionary<string, string>? Of(
        ContainerSpec container, NetworkMode network, string domain = "")
    {
        SortedDictionary<string, string> settings = new(StringComparer.Ordinal);
        if (domain.Length > 0) settings["kernel.domainname"] = domain;
        if (network != NetworkMode.Host)
        {
            // As Docker since 20.10: a user other than root may bind port 80 and ping.
            settings["net.ipv4.ip_unprivileged_port_start"] = "0";
            settings["net.ipv4.ping_group_range"] = "0 2147483647";
        }

        foreach ((string name, string value) in container.Sysctls.Items)
        {
            if (network == NetworkMode.Host && SysctlName.IsOfNetwork(name))
            {
                throw new RuntimeException($"sysctl {name} would change the host: the service uses the host's network", IsTemporary: false);
            }

            if (!SysctlName.IsOfContainer(name))
            {
                throw new RuntimeException(
                    $"sysctl {name} is not namespaced: it would change the host", IsTemporary: false);
            }

            settings[name] = value;
        }

        return settings.Count == 0 ? null : settings;
    }
}
