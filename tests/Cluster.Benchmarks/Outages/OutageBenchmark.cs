using Cluster.Benchmarks.Labs;
using Cluster.Benchmarks.Swarm;
using Cluster.LabTests.Outages.Site;
using static System.FormattableString;

namespace Cluster.Benchmarks.Outages;

/// <summary>
/// Counts the requests that fail during each fault, with this source, the last release and Docker Swarm. Each
/// measurement has a new lab. Needs root.
/// </summary>
internal static class OutageBenchmark
{
    private const string ProgramsVariable = "CLUSTER_PROGRAMS";

    private static readonly string[] Products = ["source", "release", "swarm"];
    private static readonly TimeSpan CalmBefore = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan CalmAfter = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan CalmLimit = TimeSpan.FromSeconds(90);

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        Dictionary<string, Fault> faults = SiteFaults
            .All.Append(BusyMachine.Row)
            .ToDictionary(static fault => fault.Name);
        string[] names = Selection("OUTAGE_FAULTS", faults.Keys)
            ?? [.. SiteFaults.All.Select(static fault => fault.Name)];
        string[] products = Selection("OUTAGE_PRODUCTS", Products) ?? Products;
        if (products.Contains("swarm") && !SwarmOptions.KernelHasIpvs)
            await output.WriteLineAsync("This kernel has no IPVS, so Swarm uses DNS round robin and a host port.\n");

        await output.WriteLineAsync($"| Fault | {string.Join(" | ", products)} |");
        await output.WriteLineAsync($"|---|{string.Concat(products.Select(static _ => "---|"))}");
        foreach (string name in names)
        {
            List<string> cells = [];
            foreach (string product in products)
                cells.Add(await MeasureAsync(faults[name], product, ct));
            await output.WriteLineAsync($"| `{name}` | {string.Join(" | ", cells)} |");
        }
    }

    private static string[]? Selection(string variable, IReadOnlyCollection<string> known)
    {
        string[]? names = Environment
            .GetEnvironmentVariable(variable)
            ?.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (names?.Except(known).FirstOrDefault() is { } unknown)
            throw new InvalidOperationException($"{variable} names '{unknown}'; there are: {string.Join(' ', known)}");
        return names;
    }

    private static async Task<string> MeasureAsync(Fault fault, string product, CancellationToken ct)
    {
        bool isSwarm = product == "swarm";
        bool lacksMesh = fault.NeedsRoutingMesh && !SwarmOptions.KernelHasIpvs;
        if (isSwarm && (!fault.AppliesToSwarm || lacksMesh))
            return "does not apply";
        try
        {
            await using BenchmarkLab hosts = await StartLabAsync(product, ct);
            FaultyLab lab = new(new BenchmarkTarget(hosts, isSwarm, ct), ct);
            await fault.Prepare(lab);
            await OutageSite.DeployAsync(lab, fault, ct);

            using SiteClient client = await SiteClient.StartAsync(BenchmarkLab.LanFile);
            Visitors visitors = new(client, lab, fault);
            Task<(long Start, long Repair)> outage = HoldAsync(lab, fault, visitors);
            await Task.WhenAll(outage, visitors.RunAsync(outage, ct));
            (long start, long repair) = await outage;
            return Describe([.. visitors.Visits.Where(visit => visit.Ended >= start)], lab.Began, repair) + lab.Remark;
        }
        catch (Exception e) when (e is InvalidOperationException or TimeoutException && !ct.IsCancellationRequested)
        {
            // The other rows are still of use.
            await Console.Error.WriteLineAsync($"{fault.Name} on {product}: {e.Message}");
            return "the measurement failed";
        }
    }

    /// <returns>The timestamps at which the fault's first step and its repair began.</returns>
    private static async Task<(long Start, long Repair)> HoldAsync(FaultyLab lab, Fault fault, Visitors visitors)
    {
        if (!await visitors.BecomeCalmAsync(CalmBefore, CalmLimit))
            throw new InvalidOperationException("requests fail without a fault");

        lab.StartClock();
        long start = lab.Began;
        await fault.Inject(lab);
        int elapsedSeconds = (int)TimeProvider.System.GetElapsedTime(lab.Began).TotalSeconds;
        await lab.WaitAsync(Math.Max(0, LabBenchmark.Number("OUTAGE_SECONDS", fault.HoldSeconds) - elapsedSeconds));

        long repair = TimeProvider.System.GetTimestamp();
        await lab.RepairAsync();
        if (!await visitors.BecomeCalmAsync(CalmAfter, CalmLimit))
            lab.Remark += "; did not recover";
        return (start, repair);
    }

    private static string Describe(List<Visitors.Visit> visits, long began, long repair)
    {
        List<Visitors.Visit> during = visits.FindAll(visit => visit.Sent < repair);
        List<Visitors.Visit> failed = during.FindAll(static visit => visit.HasFailed);
        List<Visitors.Visit> failedLater = visits.FindAll(visit => visit.HasFailed && visit.Sent >= repair);
        double held = TimeProvider.System.GetElapsedTime(began, repair).TotalSeconds;
        string text = Invariant($"{failed.Count} of {during.Count}, {SecondsToLast(failed, began):F1} of {held:F0} s");
        return failedLater.Count == 0
            ? text
            : Invariant($"{text}; +{failedLater.Count}, {SecondsToLast(failedLater, repair):F1} s");
    }

    private static double SecondsToLast(List<Visitors.Visit> visits, long since) =>
        TimeProvider
            .System.GetElapsedTime(since, visits.Select(static visit => visit.Sent).Append(since).Max())
            .TotalSeconds;

    private static async Task<BenchmarkLab> StartLabAsync(string product, CancellationToken ct)
    {
        if (product == "swarm")
            return await BenchmarkLab.StartSwarmAsync(managers: 3, workers: 1, ct);

        string? ofSource = Environment.GetEnvironmentVariable(ProgramsVariable);
        try
        {
            if (product == "release")
                Environment.SetEnvironmentVariable(ProgramsVariable, await BuildReleaseAsync(ct));
            return await BenchmarkLab.StartAsync(managers: 3, workers: 1, ct);
        }
        finally
        {
            Environment.SetEnvironmentVariable(ProgramsVariable, ofSource);
        }
    }

    /// <summary>Returns the directory of the last release's programs, which are compiled once.</summary>
    private static Task<string> BuildReleaseAsync(CancellationToken ct)
    {
        const string script = """
            here=$1/deploy
            for part in "$here"/lib/*.sh; do . "$part"; done
            { find_dotnet; build_released_programs; } >&2
            printf %s "${released_programs:?git lacks the last release: fetch the full history}"
            """;
        return BenchmarkLab.RunProgramAsync("/bin/bash", ["-ec", script, "outages", BenchmarkLab.FindTop()], ct);
    }
}
