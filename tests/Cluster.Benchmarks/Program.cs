using Cluster.Benchmarks.Build;
using Cluster.Benchmarks.Control;
using Cluster.Benchmarks.Create;
using Cluster.Benchmarks.Docker;
using Cluster.Benchmarks.Fleet;
using Cluster.Benchmarks.Import;
using Cluster.Benchmarks.Kills;
using Cluster.Benchmarks.Labs;
using Cluster.Benchmarks.Limits;
using Cluster.Benchmarks.Logs;
using Cluster.Benchmarks.Memory;
using Cluster.Benchmarks.Networks;
using Cluster.Benchmarks.Quorum;
using Cluster.Benchmarks.Raft;
using Cluster.Benchmarks.Routes;
using Cluster.Benchmarks.Rpc;
using Cluster.Benchmarks.Stacks;
using Cluster.Benchmarks.Store;
using Cluster.Benchmarks.Swarm;
using Cluster.Benchmarks.Volumes;

namespace Cluster.Benchmarks;

/// <summary>
/// Runs the benchmarks that are named, or all: <c>dotnet run -c Release --project tests/Cluster.Benchmarks -- store rpc</c>; see README.md.
/// </summary>
internal static class Program
{
    private static readonly (string Name, Func<TextWriter, CancellationToken, Task> Run)[] Benchmarks =
    [
        ("store", StoreBenchmark.RunAsync),
        ("control", ControlBenchmark.RunAsync),
        ("rpc", RpcBenchmark.RunAsync),
        ("raftlog", RaftLogBenchmark.RunAsync),
        ("raft", QuorumBenchmark.RunAsync),
        ("docker", DockerBenchmark.RunAsync),
        ("import", ImportBenchmark.RunAsync),
        ("create", CreateBenchmark.RunAsync),
        ("kills", KillBenchmark.RunAsync),
        ("lab", LabBenchmark.RunAsync),
        ("swarm", SwarmBenchmark.RunAsync),
        ("memory", MemoryBenchmark.RunAsync),
        ("fleet", FleetBenchmark.RunAsync),
        ("fleet-updates", FleetUpdateBenchmark.RunAsync),
        ("routes", RouteBenchmark.RunAsync),
        ("network", NetworkBenchmark.RunAsync),
        ("encryption", EncryptionBenchmark.RunAsync),
        ("balancers", BalancerBenchmark.RunAsync),
        ("endpoints", EndpointBenchmark.RunAsync),
        ("probes", ProbeBenchmark.RunAsync),
        ("answers", AnswerBenchmark.RunAsync),
        ("idle", IdleBenchmark.RunAsync),
        ("services", ServicesBenchmark.RunAsync),
        ("stack", StackBenchmark.RunAsync),
        ("remote-build", RemoteBuildBenchmark.RunAsync),
        ("limits", LimitsBenchmark.RunAsync),
        ("logs", LogSearchBenchmark.RunAsync),
        ("volumes", VolumeBenchmark.RunAsync),
        ("failover", FailoverBenchmark.RunAsync),
        ("outages", Outages.OutageBenchmark.RunAsync),
        ("databases", Databases.DatabaseBenchmark.RunAsync),
        ("clone", Clones.CloneBenchmark.RunAsync),
        ("restore", RestoreBenchmark.RunAsync),
    ];

    public static async Task<int> Main(string[] args)
    {
        // Processes of the benchmark's own, see Quorum and Networks.
        if (args is [GroupMember.Verb, .. string[] own]) return await GroupMember.RunAsync(own);
        if (args is [DotNextMember.Verb, .. string[] dotNext]) return await DotNextMember.RunAsync(dotNext);
        if (args is [FleetBenchmark.Verb]) return await FleetBenchmark.MeasureAsync();
        if (args is [FleetUpdateBenchmark.Verb]) return await FleetUpdateBenchmark.MeasureAsync();
        if (args is [RouteBenchmark.Verb]) return await RouteBenchmark.MeasureAsync();
        if (args is [BalancerBenchmark.Verb]) return await BalancerBenchmark.MeasureAsync();

        // It changes files, so it runs only when it is named.
        bool writesHeadline = args.Contains(SwarmBenchmark.HeadlineVerb, StringComparer.Ordinal);
        string[] names = [.. Benchmarks.Select(benchmark => benchmark.Name), SwarmBenchmark.HeadlineVerb];
        string[] unknown = [.. args.Except(names, StringComparer.Ordinal)];
        if (unknown.Length > 0)
        {
            await Console.Error.WriteLineAsync(
                $"there is no benchmark '{unknown[0]}'; there are: {string.Join(", ", names)}");
            return 1;
        }

        using Interruption interruption = new();
        try
        {
            if (writesHeadline) await SwarmBenchmark.WriteHeadlineAsync(Console.Out, interruption.Token);
            foreach ((string name, Func<TextWriter, CancellationToken, Task> run) in Benchmarks)
            {
                if (args.Length == 0 || args.Contains(name, StringComparer.Ordinal)) await run(Console.Out, interruption.Token);
            }
        }
        catch (Exception) when (interruption.Token.IsCancellationRequested)
        {
            // Ctrl-C also reaches the lab's scripts, so their failure may arrive in place of the cancellation.
            return Interruption.ExitCode;
        }

        return 0;
    }
}
