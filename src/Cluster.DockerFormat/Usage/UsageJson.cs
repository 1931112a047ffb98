using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.DockerFormat.Usage;

/// <summary>A container's resource usage, in the shape of Docker's stats.</summary>
public static class UsageJson
{
    private const long NanosecondsPerMicrosecond = 1000, NanosecondsPerTick = 100;

    /// <param name="name">The container's name.</param>
    /// <param name="now">Its usage so far.</param>
    /// <param name="before">The previous sample, or null if there is none.</param>
    /// <param name="machineBytes">The machine's memory, which is the limit if the container has none.</param>
    public static JsonObject Of(string name, TaskUsage now, TaskUsage? before, long machineBytes) => new()
    {
        ["id"] = now.TaskId,
        ["name"] = "/" + name,
        ["os_type"] = "linux",
        ["read"] = JsonText.Of(new ClusterTime(now.AtTicks)),
        ["pids_stats"] = new JsonObject { ["current"] = now.Processes },
        ["cpu_stats"] = Processors(now),
        ["precpu_stats"] = before is null ? new JsonObject() : Processors(before),
        ["memory_stats"] = new JsonObject
        {
            ["usage"] = now.MemoryBytes,
            ["limit"] = now.MemoryLimitBytes > 0 ? now.MemoryLimitBytes : machineBytes,
            ["stats"] = new JsonObject(),
        },
        ["networks"] = new JsonObject { ["eth0"] = new JsonObject { ["rx_bytes"] = now.ReceivedBytes, ["tx_bytes"] = now.SentBytes } },
        ["blkio_stats"] = new JsonObject
        {
            ["io_service_bytes_recursive"] = new JsonArray(Traffic("read", now.ReadBytes), Traffic("write", now.WrittenBytes)),
        },
    };

    /// <summary>The system's total CPU time is the elapsed time multiplied by the number of CPUs.</summary>
    private static JsonObject Processors(TaskUsage usage) => new()
    {
        ["cpu_usage"] = new JsonObject { ["total_usage"] = usage.CpuMicroseconds * NanosecondsPerMicrosecond },
        ["system_cpu_usage"] = (usage.AtTicks - DateTime.UnixEpoch.Ticks) * NanosecondsPerTick * Environment.ProcessorCount,
        ["online_cpus"] = Environment.ProcessorCount,
    };

    private static JsonNode Traffic(string direction, long bytes) => new JsonObject { ["op"] = direction, ["value"] = bytes };
}
