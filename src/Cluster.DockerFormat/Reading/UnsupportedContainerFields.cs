using Cluster.Model.Specs;

namespace Cluster.DockerFormat.Reading;

/// <summary>
/// Container fields that Docker clients may set but Cluster does not support, each with its alternative.
/// </summary>
public static class UnsupportedContainerFields
{
    private const string OfWindows = "it is for Windows containers";

    private static readonly (string Name, string Instead)[]
        OfHost =
        [
            ("Annotations", "use Labels"),
            ("Cgroup", "each container has a cgroup of its own"),
            ("CgroupParent", "each container has a cgroup of its own, with its own limits: leave it out"),
            ("CpuCount", OfWindows),
            ("CpuPercent", OfWindows),
            ("CpuRealtimePeriod", "real-time scheduling is not supported: use CpusetCpus and CpuShares"),
            ("CpuRealtimeRuntime", "real-time scheduling is not supported: use CpusetCpus and CpuShares"),
            ("IOMaximumBandwidth", OfWindows),
            ("IOMaximumIOps", OfWindows),
            ("KernelMemory", "kernel memory counts towards Memory: limit that"),
            ("KernelMemoryTCP", "kernel memory counts towards Memory: limit that"),
        ],
        OfConfig =
        [
            ("MacAddress", "it is derived from the container's address, which --ip sets"),
            ("NetworkDisabled", "use the network mode none"),
        ];

    /// <summary>Options that only tune how Docker stores a log, and change none of its lines.</summary>
    private static readonly string[] IdleLogOptions = ["compress", "max-buffer-size", "mode"];

    public static void RefuseOfHost(JsonFields json)
    {
        foreach ((string name, string instead) in OfHost) json.Refuse(name, instead);
        foreach (string paths in (string[])["MaskedPaths", "ReadonlyPaths"]) // an empty list takes away those that all containers have
            if (json.Has(paths)) throw json.Wrong(paths, "null, since only privileged containers see all of /proc and /sys,");
    }

    /// <summary>Warnings for discarded settings: idle log options, and those that cgroup v2 lacks.</summary>
    public static JsonArray WarningsOfHost(JsonFields json)
    {
        List<string> warnings = [];
        if (json.Flag("OomKillDisable"))
            warnings.Add("OomKillDisable is discarded: the kernel may kill any container; OomScoreAdj sets the order");
        if (json.NumberOrNull("MemorySwappiness") is not (null or -1))
            warnings.Add("MemorySwappiness is discarded: MemorySwap limits how much a container swaps");
        foreach (string option in json.Object("LogConfig").Map("Config").Items.Select(static item => item.Key)
            .Intersect(IdleLogOptions))
            warnings.Add($"the log option {option} is discarded: {LogDriver.WhyNot(option)}");
        return JsonText.Of(warnings);
    }

    /// <summary>Leaves out the log options that <see cref="WarningsOfHost"/> warns of.</summary>
    public static Labels WithoutIdle(Labels logOptions) =>
        Labels.From(logOptions.Items.Where(static option => !IdleLogOptions.Contains(option.Key)));

    public static void RefuseOfConfig(JsonFields json)
    {
        foreach ((string name, string instead) in OfConfig) json.Refuse(name, instead);
    }
}
