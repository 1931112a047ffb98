using static System.FormattableString;

namespace Cluster.Benchmarks.Labs;

/// <summary>
/// The proportional set size (PSS) of the product's processes on a node, as if the node had a machine of its own.
/// Nodes of a lab share their binaries, so the kernel's PSS would shrink with every further node. Here, a file's page is
/// divided only among the processes of the one node.
/// </summary>
/// <param name="MegabytesByProgram">Summed over the processes of each program.</param>
/// <param name="KernelMegabytes">The total as the kernel reports it, with pages divided among all nodes.</param>
internal sealed record NodeMemory(IReadOnlyDictionary<string, double> MegabytesByProgram, double KernelMegabytes)
{
    private const double BytesPerMegabyte = 1 << 20;

    public double Megabytes => MegabytesByProgram.Values.Sum();

    public static NodeMemory Read(LabNode node)
    {
        List<ProcessPages> processes = node.ReadProcesses(ProcessPages.Read);
        Dictionary<FilePage, int> mappings = processes
            .SelectMany(process => process.FilePages)
            .CountBy(page => page)
            .ToDictionary();
        Dictionary<string, double> megabytes = [];
        foreach (ProcessPages process in processes)
        {
            double fileBytes = process.FilePages.Sum(page => (double)Environment.SystemPageSize / mappings[page]);
            double own = (process.AnonymousBytes + fileBytes) / BytesPerMegabyte;
            megabytes[process.Program] = megabytes.GetValueOrDefault(process.Program) + own;
        }

        return new NodeMemory(megabytes, processes.Sum(process => process.KernelPssBytes) / BytesPerMegabyte);
    }

    public static async Task<NodeMemory> ReadMeanAsync(
        BenchmarkLab lab,
        IEnumerable<string> hosts,
        CancellationToken ct
    )
    {
        LabNode[] nodes = await Task.WhenAll(hosts.Select(host => LabNode.FindAsync(lab, host, ct)));
        return Mean([.. nodes.Select(Read)]);
    }

    public static NodeMemory Mean(IReadOnlyList<NodeMemory> samples)
    {
        Dictionary<string, double> megabytes = samples
            .SelectMany(sample => sample.MegabytesByProgram)
            .GroupBy(program => program.Key, program => program.Value)
            .ToDictionary(program => program.Key, program => program.Sum() / samples.Count);
        return new NodeMemory(megabytes, samples.Average(sample => sample.KernelMegabytes));
    }

    /// <summary>Such as "95 MB (clusterd 50, containerd 45)".</summary>
    public override string ToString()
    {
        IEnumerable<string> programs = MegabytesByProgram
            .OrderByDescending(program => program.Value)
            .Select(program => Invariant($"{program.Key} {program.Value:F0}"));
        return Invariant($"{Megabytes:F0} MB ({string.Join(", ", programs)})");
    }
}
