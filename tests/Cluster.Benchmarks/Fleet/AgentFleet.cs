using System.Diagnostics;
using Cluster.Benchmarks.Labs;
using Cluster.Model.Specs;
using Cluster.Rpc;
using Grpc.Core;
using ControlClient = Cluster.Api.V1.Control.ControlClient;

namespace Cluster.Benchmarks.Fleet;

/// <summary>Runs many <see cref="FleetAgent"/>s in one process against the three managers of the benchmark's lab.</summary>
internal static class AgentFleet
{
    /// <summary>The variable for the bytes, in hexadecimal, after which .NET collects garbage.</summary>
    public const string YoungHeap = "DOTNET_GCgen0size";

    public static readonly string[] Managers = ["m1", "m2", "m3"];

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan TickPeriod = TimeSpan.FromMilliseconds(250);

    /// <summary>Runs this program with a verb in the namespace of the lab's network, where the agents must be.</summary>
    /// <param name="youngHeap">The value of <see cref="YoungHeap"/>. A manager that the process restarts inherits it.</param>
    public static async Task RunBesideLabAsync(string verb, string youngHeap, CancellationToken ct)
    {
        ProcessStartInfo start = new("nsenter", [$"--net={BenchmarkLab.LanFile}", Environment.ProcessPath!, verb])
        {
            Environment = { [YoungHeap] = youngHeap, ["DOTNET_TieredPGO"] = "0" },
        };
        using Process agents = Process.Start(start)!;
        await agents.WaitForExitAsync(ct);
        if (agents.ExitCode != 0)
        {
            throw new InvalidOperationException($"{verb} failed or ran out of time: see its output above");
        }
    }

    /// <summary>Returns when all agents have a session. They keep running until the token is cancelled.</summary>
    public static async Task JoinAsync(
        ControlClient control,
        FleetAgent[] agents,
        FleetCounts counts,
        CancellationToken ct
    )
    {
        string token = (await control.GetJoinTokensAsync(new(), cancellationToken: ct)).Worker;
        ValueList<string> addresses = [.. Managers.Select(static host => $"{BenchmarkLab.AddressOf(host)}:2377")];
        await using RpcChannel manager = FleetAgent.Connect(addresses[0]);
        _ = TickAsync(agents, ct);
        await Parallel.ForEachAsync(
            agents,
            new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = ct },
            async (agent, joining) =>
            {
                await agent.JoinAsync(manager, token, joining);
                await UntilAsync(() => counts.Sessions > agent.Number - 100, joining);
                _ = agent.RunAsync(addresses, ct);
            }
        );
        await UntilAsync(() => counts.Sessions == agents.Length, ct);
    }

    /// <summary>Repeats a call while the managers are too busy for it, or have no leader.</summary>
    public static async Task<T> RepeatAsync<T>(Func<AsyncUnaryCall<T>> call, CancellationToken ct)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted)
            {
                await Task.Delay(PollPeriod, TimeProvider.System, ct);
            }
        }
    }

    public static async Task UntilAsync(Func<bool> holds, CancellationToken ct)
    {
        while (!holds())
        {
            await Task.Delay(PollPeriod, TimeProvider.System, ct);
        }
    }

    /// <summary>The CPU time of each manager and, last, of this process, by process id.</summary>
    public static Dictionary<int, double> CpuSeconds() =>
        Managers
            .Select(BenchmarkLab.DaemonOf)
            .Append(Process.GetCurrentProcess())
            .ToDictionary(static process => process.Id, static process => process.TotalProcessorTime.TotalSeconds);

    private static async Task TickAsync(FleetAgent[] agents, CancellationToken ct)
    {
        using PeriodicTimer timer = new(TickPeriod, TimeProvider.System);
        while (await timer.WaitForNextTickAsync(ct))
        {
            TimeSpan now = FleetAgent.Now;
            foreach (FleetAgent agent in agents)
            {
                agent.Tick(now);
            }
        }
    }
}
