using Cluster.Containers.Spec;

namespace Cluster.Containers.Devices;

/// <summary>The additions to a container's OCI spec for its devices.</summary>
/// <param name="Devices">The device nodes in its /dev.</param>
/// <param name="Rules">The access rules for them.</param>
/// <param name="Env"><c>NAME=value</c> entries from CDI files.</param>
/// <param name="Mounts">The driver's libraries and sockets, from CDI files.</param>
/// <param name="Hooks">Programs that finish setting up the container, from CDI files.</param>
internal sealed record DeviceEdits(
    IReadOnlyList<OciDevice> Devices, IReadOnlyList<OciDeviceRule> Rules, IReadOnlyList<string> Env, IReadOnlyList<OciMount> Mounts, OciHooks? Hooks)
{
    public static readonly DeviceEdits None = new([], [], [], [], null);
}
