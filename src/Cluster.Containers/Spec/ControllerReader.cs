using Cluster.Model.Doctor;

namespace Cluster.Containers.Spec;

/// <summary>Finds the cgroup controllers that this host lacks.</summary>
internal static class ControllerReader
{
    /// <summary>In version 1, each controller has a hierarchy with a file that proves it.</summary>
    private static readonly (string Name, string FileInV1)[] Controllers =
    [
        (CgroupControllers.Cpu, "cpu/cpu.cfs_quota_us"),
        (CgroupControllers.Memory, "memory/memory.limit_in_bytes"),
        (CgroupControllers.Pids, "pids/cgroup.procs"),
    ];

    public static ValueList<string> FindMissing(string mountPoint = "/sys/fs/cgroup")
    {
        string listInV2 = Path.Combine(mountPoint, "cgroup.controllers");
        IEnumerable<string> present = File.Exists(listInV2)
            ? File.ReadAllText(listInV2).Trim().Split(' ')
            : Controllers
                .Where(one => File.Exists(Path.Combine(mountPoint, one.FileInV1)))
                .Select(static one => one.Name);
        return Controllers.Select(static one => one.Name).Except(present).ToValueList();
    }
}
