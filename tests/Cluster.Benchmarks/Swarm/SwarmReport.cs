using System.Text;
using Cluster.Benchmarks.Labs;
using static System.FormattableString;

namespace Cluster.Benchmarks.Swarm;

/// <summary>Formats the rounds of both products as Markdown. A ratio below 1 favours Cluster.</summary>
internal sealed class SwarmReport(SwarmOptions options, List<RoundResult> cluster, List<RoundResult> swarm)
{
    private const string Columns = "Cluster | Swarm | Ratio |\n|---|---|---|---|";

    /// <summary>Continues a list item of the README.</summary>
    public string Headline()
    {
        double update = TimeRatio(TitleOf(Round.Update, cluster[0].Times.Keys));
        double scale = TimeRatio(TitleOf(Round.Scale, cluster[0].Times.Keys));
        double nodeLoss = TimeRatio(TitleOf(Round.NodeLoss, cluster[0].Times.Keys));
        double started = MemoryRatio(TitleOf($"Worker {Round.AfterStart}", cluster[0].Memory.Keys));
        double idle = MemoryRatio(TitleOf($"Worker {Round.Idle}", cluster[0].Memory.Keys));
        return Invariant(
            $"""
            a rolling update takes {update:F2} of the time of Docker {swarm[
                0
            ].Version} in Swarm mode, scaling {scale:F2}, and recovery
              from a lost node {nodeLoss:F2}. A worker uses {started:F2} times Swarm's memory after start, and {idle:F2} times when idle.
            """
        );
    }

    /// <summary>The setup, the times and the memory, as the manual has them.</summary>
    public string Tables()
    {
        StringBuilder text = new();
        text.AppendLine(DescribeMachine());
        text.AppendLine(
            Invariant($"Cluster has containerd {cluster[0].ContainerdVersion}, ")
                + Invariant($"and Docker {swarm[0].Version} has containerd {swarm[0].ContainerdVersion}.")
        );
        text.AppendLine(DescribeService());
        text.AppendLine().AppendLine(Invariant($"| Time, median of {cluster.Count} (range) | {Columns}"));
        foreach (string title in cluster[0].Times.Keys)
        {
            string ours = Times(cluster, title).Describe("F2", "s");
            string theirs = Times(swarm, title).Describe("F2", "s");
            text.AppendLine(Row(title, ours, theirs, TimeRatio(title)));
        }

        text.AppendLine().AppendLine("### Memory");
        text.AppendLine().AppendLine(Invariant($"| Proportional set size, mean of {cluster.Count} | {Columns}"));
        foreach (string title in cluster[0].Memory.Keys)
        {
            text.AppendLine(
                Row(title, Memory(cluster, title).ToString(), Memory(swarm, title).ToString(), MemoryRatio(title))
            );
        }

        return text.ToString();
    }

    public string KernelMemoryTable()
    {
        StringBuilder text = new();
        text.AppendLine(Invariant($"| Kernel's PSS, with binaries shared by all nodes | {Columns}"));
        foreach (string title in cluster[0].Memory.Keys)
        {
            double ours = Memory(cluster, title).KernelMegabytes;
            double theirs = Memory(swarm, title).KernelMegabytes;
            text.AppendLine(Row(title, Invariant($"{ours:F0} MB"), Invariant($"{theirs:F0} MB"), ours / theirs));
        }

        return text.ToString();
    }

    private static string DescribeMachine()
    {
        // Arm kernels do not name the model.
        string? model = File.ReadLines("/proc/cpuinfo")
            .FirstOrDefault(static line => line.StartsWith("model name", StringComparison.Ordinal));
        string processor = model is null ? "" : $" ({model.Split(':', 2)[1].Trim()})";
        return Invariant(
            $"{Round.Managers.Length} managers and {Round.Workers.Length} workers share {Environment.ProcessorCount} CPUs{processor}."
        );
    }

    private static string Row(string title, string ours, string theirs, double ratio) =>
        Invariant($"| {title} | {ours} | {theirs} | {ratio:F2} |");

    private static string TitleOf(string beginning, IEnumerable<string> titles) =>
        titles.Single(title => title.StartsWith(beginning, StringComparison.Ordinal));

    private static Samples Times(List<RoundResult> rounds, string title) =>
        new(rounds.Select(round => round.Times[title].TotalSeconds));

    private static NodeMemory Memory(List<RoundResult> rounds, string title) =>
        NodeMemory.Mean([.. rounds.Select(round => round.Memory[title])]);

    private double TimeRatio(string title) => Times(cluster, title).Median / Times(swarm, title).Median;

    private double MemoryRatio(string title) => Memory(cluster, title).Megabytes / Memory(swarm, title).Megabytes;

    private string DescribeService()
    {
        if (options.UseRoutingMesh)
        {
            return "The service has an overlay network, a virtual address and a published port.";
        }

        string reason = SwarmOptions.KernelHasIpvs
            ? "SWARM_ROUTING_MESH is 0"
            : "The kernel has no IPVS, which Swarm's routing mesh needs";
        return $"{reason}, so both use DNS round robin, and neither load balancer is measured.";
    }
}
