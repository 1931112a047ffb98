namespace Cluster.Model.Doctor;

/// <summary>The cgroup controllers that enforce resource limits. A host may lack some of them.</summary>
public static class CgroupControllers
{
    public const string Memory = "memory";
    public const string Cpu = "cpu";
    public const string Pids = "pids";

    /// <summary>Returns a missing controller that the limits need, or null. Reservations need none.</summary>
    public static string? FindNeeded(ResourceRequirements resources, ValueList<string> missing)
    {
        foreach (string controller in missing)
        {
            bool isNeeded = controller switch
            {
                Memory => resources.Limits.MemoryBytes > 0,
                Cpu => resources.Limits.NanoCpus > 0,
                Pids => resources.PidsLimit > 0,
                _ => false,
            };
            if (isNeeded)
            {
                return controller;
            }
        }

        return null;
    }

    /// <summary>Says how to get a controller.</summary>
    public static string FixFor(string controller) =>
        controller switch
        {
            Memory => "add cgroup_enable=memory to the kernel command line, and reboot",
            Cpu => "boot a kernel with CONFIG_CFS_BANDWIDTH, and without cgroup_disable=cpu",
            _ => "boot a kernel with CONFIG_CGROUP_PIDS, and without cgroup_disable=pids",
        };
}
