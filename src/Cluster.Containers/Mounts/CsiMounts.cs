using System.Globalization;
using Cluster.Agent.Csi;

namespace Cluster.Containers.Mounts;

/// <summary>
/// Implements <see cref="ICsiMounts"/> with the kernel's table of mounts. It never looks into a volume, whose server
/// may be unreachable.
/// </summary>
public sealed class CsiMounts : ICsiMounts
{
    private const nuint MsShared = 1 << 20;

    /// <summary>Under systemd all mounts are shared already. Elsewhere the directory becomes a mount of its own.</summary>
    public void Share(string directory)
    {
        string? number = Interop.MountOf(directory)?.ToString(CultureInfo.InvariantCulture);
        if (Table().Any(fields => fields[0] == number
            && fields.TakeWhile(static field => field != "-").Any(static field => field.StartsWith("shared:", StringComparison.Ordinal))))
            return;
        if (!IsMountPoint(directory)) Interop.Mount(directory, directory, "", Interop.MsBind | Interop.MsRecursive, "");
        Interop.Mount("", directory, "", MsShared | Interop.MsRecursive, "");
    }

    public bool IsMountPoint(string path)
    {
        // The table has paths without links, and /var/run is one.
        string parent = Path.GetDirectoryName(path)!;
        if (!Directory.Exists(parent)) return false;
        using var handle = Interop.OpenDirectoryPath(parent);
        string real = Path.Combine(new FileInfo(Interop.PathOf(handle)).LinkTarget ?? parent, Path.GetFileName(path));
        return Table().Any(fields => fields[4].Replace("\\040", " ", StringComparison.Ordinal) == real);
    }

    private static IEnumerable<string[]> Table() => File.ReadAllLines("/proc/self/mountinfo").Select(static line => line.Split(' '));
}
