using Cluster.Model.Parsing;
using Cluster.Model.SystemCalls;

namespace Cluster.Containers.Spec;

/// <summary>Determines a container's capabilities from those that its service requests.</summary>
internal static class Capabilities
{
    /// <summary>Omits the capabilities that this machine does not have.</summary>
    public static IReadOnlyList<string> Of(ContainerSpec container, HostFacts host)
    {
        foreach (string text in container.CapabilityAdd.Concat(container.CapabilityDrop))
        {
            if (CapabilityName.Normalise(text) is null)
                throw new RuntimeException($"'{text}' is not a capability; such as NET_ADMIN or CAP_NET_ADMIN", IsTemporary: false);
        }

        foreach (string name in container.CapabilityAdd.Select(static text => CapabilityName.Normalise(text)!))
        {
            if (name == CapabilityName.All || host.Capabilities.Contains("CAP_" + name)) continue;
            throw new RuntimeException(
                $"the capability CAP_{name} cannot be added: clusterd itself does not have it on this node", IsTemporary: false);
        }

        return [.. ContainerCapabilities.Of(container).Where(host.Capabilities.Contains)];
    }
}
