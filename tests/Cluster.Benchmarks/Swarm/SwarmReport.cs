using System.Text;
using Cluster.Benchmarks.Labs;
using static System.FormattableString;

namespace Cluster.Benchmarks.Swarm;

/// <summary>Formats the results as Markdown. A ratio below 1 favours Cluster.</summary>
internal static class SwarmReport
{
    public static string DescribeSetup(SwarmOptions options)
    {
        string hosts = Invariant(
            $"{Round.Managers.Length} managers and {Round.Workers.Length} workers on {Environment.ProcessorCount} CPUs."
        );
        if (options.UseRoutingMesh)
        {
            return $"{hosts} The service has an overlay network, a virtual address and a published port.";
        }

        string reason = SwarmOptions.KernelHasIpvs
            ? "SWARM_ROUTING_MESH is 0"
            : "This kernel has no IPVS, which Swarm's routing mesh needs";
        return $"{hosts} {reason}, so both products use an overlay network with endpoint mode dnsrr and no published port.";
    }

    public static string Format(List<RoundResult> cluster, List<RoundResult> swarm)
    {
        StringBuilder text = new();
        string products = $"Cluster {cluster[0].Version} | Swarm {swarm[0].Version}";
        text.AppendLine();
        text.AppendLine(
            Invariant($"| Median of {cluster.Count} (range) | {products} | Cluster / Swarm |\n|---|---|---|---|")
        );
        foreach (string title in cluster[0].Times.Keys)
        {
            AppendComparison(title, "s", "F2", round => round.Times[title].TotalSeconds);
        }

        foreach (string title in cluster[0].Memory.Keys)
        {
            AppendComparison($"{title}, PSS", "MB", "F0", round => round.Memory[title].Megabytes);
        }

        text.AppendLine().AppendLine("| PSS by program, mean of all rounds | Cluster | Swarm |\n|---|---|---|");
        foreach (string title in cluster[0].Memory.Keys)
        {
            text.AppendLine(Invariant($"| {title} | {MeanMemory(cluster, title)} | {MeanMemory(swarm, title)} |"));
        }

        text.AppendLine()
            .AppendLine(
                "| Kernel's PSS, with binaries shared by all nodes | Cluster | Swarm | Cluster / Swarm |\n|---|---|---|---|"
            );
        foreach (string title in cluster[0].Memory.Keys)
        {
            AppendComparison(title, "MB", "F0", round => round.Memory[title].KernelMegabytes);
        }

        return text.ToString();

        void AppendComparison(string title, string unit, string format, Func<RoundResult, double> value)
        {
            Samples ours = new(cluster.Select(value));
            Samples theirs = new(swarm.Select(value));
            double ratio = ours.Median / theirs.Median;
            text.AppendLine(
                Invariant($"| {title} | {ours.Describe(format, unit)} | {theirs.Describe(format, unit)} | {ratio:F2} |")
            );
        }
    }

    private static NodeMemory MeanMemory(List<RoundResult> rounds, string title) =>
        NodeMemory.Mean([.. rounds.Select(round => round.Memory[title])]);
}
