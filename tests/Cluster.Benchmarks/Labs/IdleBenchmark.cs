using static System.FormattableString;

namespace Cluster.Benchmarks.Labs;

/// <summary>
/// CPU and memory of each node after start, and when idle with ten containers behind a published port, with one
/// manager and with three. Needs root.
/// </summary>
public static class IdleBenchmark
{
    internal const string Header = "| All processes of the node | CPU | PSS |\n|---|---|---|";

    private const int ContainersPerNode = 10;
    private const int MemorySamples = 6;

    /// <summary>How long a node has had no work before it counts as idle, and how long it is then measured.</summary>
    internal static TimeSpan IdleTime => TimeSpan.FromSeconds(LabBenchmark.Number("IDLE_SECONDS", 30));

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await output.WriteLineAsync(Header);
        await MeasureClusterAsync(["m1", "w1"], output, ct);
        await MeasureClusterAsync(["m1", "m2", "m3", "w1"], output, ct);
        await Networks.ProbeBenchmark.RunAsync(output, ct);
    }

    /// <summary>Waits until the node is idle, and returns its row of the table.</summary>
    internal static async Task<string> MeasureAsync(LabNode node, string title, CancellationToken ct)
    {
        await Task.Delay(IdleTime, TimeProvider.System, ct);
        long begin = TimeProvider.System.GetTimestamp();
        TimeSpan before = node.CpuTime();

        // Memory rises and falls with garbage collections, so one sample is not enough.
        List<NodeMemory> samples = [];
        while (samples.Count < MemorySamples)
        {
            await Task.Delay(IdleTime / MemorySamples, TimeProvider.System, ct);
            samples.Add(NodeMemory.Read(node));
        }

        double cpu = (node.CpuTime() - before) / TimeProvider.System.GetElapsedTime(begin);
        return Invariant($"| {title} | {cpu:P2} of a core | {NodeMemory.Mean(samples)} |");
    }

    private static async Task MeasureClusterAsync(string[] hosts, TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(hosts.Length - 1, workers: 1, ct);
        LabNode[] nodes = await Task.WhenAll(hosts.Select(host => LabNode.FindAsync(lab, host, ct)));
        foreach (LabNode node in nodes)
        {
            await output.WriteLineAsync(Invariant($"| {node.Name} of {nodes.Length}, after start | | {NodeMemory.Read(node)} |"));
        }

        int replicas = ContainersPerNode * nodes.Length;
        string create = Invariant($"cluster service create --replicas {replicas} --no-healthcheck --publish 8081:80 lab/web:1");
        await lab.RunAsync(["exec", "m1", .. create.Split(' ')], ct);
        string[] rows = await Task.WhenAll(nodes.Select(node => MeasureAsync(node, Invariant($"{node.Name} of {nodes.Length}, idle"), ct)));
        await output.WriteLineAsync(string.Join('\n', rows));
    }
}
