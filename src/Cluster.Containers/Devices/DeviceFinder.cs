using Cluster.Containers.Spec;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Devices;

/// <summary>
/// Looks up the node's devices that a service requests. A missing device is the task's fault: another node may have it.
/// </summary>
internal static class DeviceFinder
{
    private const string AllAccess = "rwm", Directory = "/dev";

    /// <summary>Every container has its own instances of these paths.</summary>
    private static readonly string[] Own = ["/dev/pts", "/dev/shm", "/dev/mqueue", "/dev/console", "/dev/ptmx", "/dev/fd"];

    public static DeviceEdits Find(Privileges privileges)
    {
        DeviceEdits edits = DeviceEdits.None;
        if (privileges.HasAll) edits = edits with { Devices = [.. All()], Rules = [new OciDeviceRule(true, AllAccess)] };
        foreach (string path in privileges.Devices.Where(static wanted => !DeviceSyntax.IsNamed(wanted)))
            edits = Add(edits, DeviceSyntax.Parse(path).Value);
        return DeviceInterface.OfNode.Add(edits, privileges.Devices.Where(DeviceSyntax.IsNamed));
    }

    /// <param name="edits">The edits so far.</param>
    /// <param name="mapping">The device to add. A directory means all devices in it.</param>
    public static DeviceEdits Add(DeviceEdits edits, DeviceMapping mapping)
    {
        (string Path, HostDevice Device)[] found = Interop.FindDevice(mapping.Host) is { } single
            ? [(mapping.Container, single)]
            : [.. Below(mapping.Host).Select(device => (mapping.Container + device.Path[mapping.Host.Length..], device.Device))];
        if (found.Length == 0) throw new RuntimeException($"there is no device {mapping.Host} on this node", IsTemporary: false);
        return edits with
        {
            Devices = [.. edits.Devices.Where(device => found.All(other => other.Path != device.Path)), .. found.Select(Node)],
            Rules = [.. edits.Rules, .. found.Select(item =>
                new OciDeviceRule(true, mapping.Access, item.Device.Type, item.Device.Major, item.Device.Minor))],
        };
    }

    private static IEnumerable<OciDevice> All() => Below(Directory).Select(Node);

    private static OciDevice Node((string Path, HostDevice Device) item) =>
        new(item.Path, item.Device.Type, item.Device.Major, item.Device.Minor, item.Device.Mode, item.Device.Uid, item.Device.Gid);

    private static IEnumerable<(string Path, HostDevice Device)> Below(string directory)
    {
        if (!System.IO.Directory.Exists(directory)) yield break;
        IEnumerable<FileSystemInfo> entries = new DirectoryInfo(directory).EnumerateFileSystemInfos();
        foreach (FileSystemInfo entry in entries.OrderBy(static entry => entry.Name, StringComparer.Ordinal))
        {
            if (Own.Contains(entry.FullName, StringComparer.Ordinal) || entry.LinkTarget is not null) continue;
            if (entry is DirectoryInfo)
            {
                foreach ((string, HostDevice) device in Below(entry.FullName)) yield return device;
            }
            else if (Interop.FindDevice(entry.FullName) is { } device)
            {
                yield return (entry.FullName, device);
            }
        }
    }
}
