using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.Cli.Live;

/// <summary>The output of <c>top --format</c>.</summary>
internal static class TopJson
{
    private const int Decimals = 3;

    public static JsonObject Of(ClusterTime at, TopSample sample) =>
        new()
        {
            ["Time"] = HumanText.Rfc3339(at),
            ["Managers"] = new JsonArray([.. sample.Managers.Select(Of)]),
            ["Nodes"] = new JsonArray([.. sample.Nodes.Select(Of)]),
            ["Services"] = new JsonArray([.. sample.Workloads.Where(static one => one.Counts is not null).Select(Of)]),
            ["Containers"] = new JsonArray([.. sample.Workloads.Where(static one => one.Counts is null).Select(Of)]),
        };

    /// <summary>A row of <c>--since</c>.</summary>
    public static JsonObject Of(ClusterTime at, UsageFigures figures) =>
        new()
        {
            ["Time"] = HumanText.Rfc3339(at),
            ["CPUs"] = Round(figures.Cpus),
            ["MemoryBytes"] = (long)figures.MemoryBytes,
            ["ReceivedBytesPerSecond"] = (long)figures.ReceivedBytes,
            ["SentBytesPerSecond"] = (long)figures.SentBytes,
            ["ReadBytesPerSecond"] = (long)figures.ReadBytes,
            ["WrittenBytesPerSecond"] = (long)figures.WrittenBytes,
            ["RequestsPerSecond"] = Round(figures.Requests),
            ["ErrorsPerSecond"] = Round(figures.Errors),
        };

    private static JsonObject Of(ManagerLag manager) =>
        new()
        {
            ["Name"] = manager.Name,
            ["Status"] = manager.Status,
            ["Lag"] = manager.Lag,
        };

    private static JsonObject Of(NodeUse node) =>
        new()
        {
            ["Name"] = node.Node.Spec.Name,
            ["Status"] = node.Node.Status.State.ToString(),
            ["CPUs"] = node.Cpu is { } used ? Round(used) : null,
            ["TotalCPUs"] = node.TotalCpus,
            ["MemoryBytes"] = node.MemoryBytes,
            ["TotalMemoryBytes"] = node.TotalMemoryBytes,
            ["Tasks"] = node.Tasks,
        };

    private static JsonObject Of(WorkloadUse workload)
    {
        JsonObject json = new()
        {
            ["Name"] = workload.Name,
            ["CPUs"] = Round(workload.Use.Cpu),
            ["MemoryBytes"] = workload.Use.MemoryBytes,
            ["ReceivedBytesPerSecond"] = (long)workload.Use.Received,
            ["SentBytesPerSecond"] = (long)workload.Use.Sent,
        };
        if (workload.Counts is { } counts)
        {
            json["TasksWanted"] = counts.Desired;
            json["TasksRunning"] = counts.Running;
        }

        return json;
    }

    private static double Round(double value) => Math.Round(value, Decimals);
}
