namespace Cluster.DockerApi.Containers;

/// <summary>What Docker's clients may ask for a container, and nobody does here: each with what there is in its place.</summary>
internal static class ImpossibleFields
{
    private const string OfWindows = "it is for containers of Windows";

    private static readonly (string Name, string Instead)[]
        OfHost =
        [
            ("Annotations", "use Labels"),
            ("Cgroup", "each container has a cgroup of its own"),
            ("CgroupParent", "each container has a cgroup of its own, with its own limits: leave it out"),
            ("CpuCount", OfWindows),
            ("CpuPercent", OfWindows),
            ("CpuRealtimePeriod", "no time is kept for real-time processes: use CpusetCpus and CpuShares"),
            ("CpuRealtimeRuntime", "no time is kept for real-time processes: use CpusetCpus and CpuShares"),
            ("DeviceCgroupRules", "name the devices themselves, with Devices"),
            ("IOMaximumBandwidth", OfWindows),
            ("IOMaximumIOps", OfWindows),
            ("KernelMemory", "the kernel counts its part with Memory: limit that"),
            ("KernelMemoryTCP", "the kernel counts its part with Memory: limit that"),
            ("OomKillDisable", "the kernel may end any container that is out of memory: OomScoreAdj says which are last"),
            ("StorageOpt", "what containers write has no limit of its own: use a volume on a device of its size"),
            ("UTSMode", "each container has a host name of its own: set Hostname"),
        ],
        OfConfig =
        [
            ("Domainname", "Hostname takes the whole name, such as web.example.org"),
            ("MacAddress", "it follows from the container's address, which --ip chooses"),
            ("NetworkDisabled", "use the network mode none"),
        ];

    public static void RefuseOfHost(JsonFields json)
    {
        foreach ((string name, string instead) in OfHost) json.Refuse(name, instead);
        if (json.NumberOrNull("MemorySwappiness") is not (null or -1)) throw json.Wrong("MemorySwappiness", "-1, which leaves it to the kernel,");
        foreach (string paths in (string[])["MaskedPaths", "ReadonlyPaths"]) // an empty list takes away those that all containers have
            if (json.Has(paths)) throw json.Wrong(paths, "null, since only privileged containers see all of /proc and /sys,");
    }

    public static void RefuseOfConfig(JsonFields json)
    {
        foreach ((string name, string instead) in OfConfig) json.Refuse(name, instead);
    }
}
