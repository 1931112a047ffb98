using System.Diagnostics;
using System.Globalization;
using Cluster.Rpc;
using ContainerSpec = Cluster.Model.Specs.ContainerSpec;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Labs;

/// <summary>
/// What people notice of the two programs, on five hosts of deploy/lab: how soon a command answers, how much memory a node takes, how fast
/// containers come and go, and how long a lost leader is missed. Medians. Needs root.
/// </summary>
public static class LabBenchmark
{
    private const int Commands = 101;
    private static readonly string[] Managers = ["m1", "m2", "m3"], Workers = ["w1", "w2"];

    /// <summary>
    /// After the start and after each round: connections, certificates, the runtime's own work and what is left of containers have come to rest.
    /// </summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        (int few, int many, int rounds) = (Number("LAB_REPLICAS", 30), Number("LAB_SCALED", 100), Number("LAB_ROUNDS", 5));
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(Managers.Length, Workers.Length, ct);
        await output.WriteLineAsync($"| {BenchmarkLab.Programs} | |\n|---|---|");
        await Task.Delay(Calm, TimeProvider.System, ct);
        NodeMemory manager = await NodeMemory.ReadMeanAsync(lab, Managers, ct);
        NodeMemory worker = await NodeMemory.ReadMeanAsync(lab, Workers, ct);
        await using RpcChannel channel = new(new RpcChannelOptions { Address = RpcAddress.Unix(BenchmarkLab.Socket) });
        MeasuredService service = new(new ControlClient(channel), new ContainerSpec { Image = "lab/web:1" });
        await service.CreateAsync(0, ct);
        await RowAsync(output, $"`cluster service ls`, median of {Commands}", $"{Milliseconds(Median(await CommandsAsync(ct)))} ms");
        await RowAsync(output, "PSS of a manager after start", manager.ToString());
        await RowAsync(output, "PSS of a worker after start", worker.ToString());
        await service.RemoveAsync(ct);

        (List<TimeSpan> created, List<TimeSpan> scaled, List<TimeSpan> removed) = ([], [], []);
        for (int round = 0; round < rounds; round++)
        {
            created.Add(await service.CreateAsync(few, ct));
            scaled.Add(await service.ScaleAsync(many, ct));
            removed.Add(await service.RemoveAsync(ct));
            await Task.Delay(Calm, TimeProvider.System, ct);
        }

        string containers = $"{Seconds(created)}; {Seconds(scaled)}; {Seconds(removed)} s";
        await RowAsync(output, $"{few} containers created; {few} scaled to {many}; {many} removed; medians of {rounds}", containers);

        List<TimeSpan> missed = [];
        await using LeaderKill kill = new(lab, Managers);
        for (int round = 0; round < rounds; round++) missed.Add(await kill.RunAsync(ct));
        string leader = $"{Milliseconds(Median(missed))} ms ({Milliseconds(missed.Min())} to {Milliseconds(missed.Max())})";
        await RowAsync(output, $"leader killed until the next write, median of {rounds}", leader);
    }

    /// <summary>A process for each, as people start it.</summary>
    private static async Task<List<TimeSpan>> CommandsAsync(CancellationToken ct)
    {
        ProcessStartInfo start = new(Path.Combine(BenchmarkLab.Programs, "cluster"), ["service", "ls"]) { RedirectStandardOutput = true };
        start.Environment["CLUSTER_SOCKET"] = BenchmarkLab.Socket;
        string runtime = Path.Combine(BenchmarkLab.Programs, "dotnet-root"); // beside programs that are not native
        if (File.Exists(runtime)) start.Environment["DOTNET_ROOT"] = (await File.ReadAllTextAsync(runtime, ct)).Trim();
        List<TimeSpan> times = [];
        for (int i = 0; i < Commands; i++)
        {
            long begin = TimeProvider.System.GetTimestamp();
            using Process command = Process.Start(start)!;
            await command.StandardOutput.ReadToEndAsync(ct);
            await command.WaitForExitAsync(ct);
            times.Add(TimeProvider.System.GetElapsedTime(begin));
            if (command.ExitCode != 0) throw new InvalidOperationException($"'cluster service ls' ended with {command.ExitCode}");
        }

        return times;
    }

    private static Task RowAsync(TextWriter output, string what, string figure) => output.WriteLineAsync($"| {what} | {figure} |");

    private static string Milliseconds(TimeSpan time) => time.TotalMilliseconds.ToString("F0", CultureInfo.InvariantCulture);

    private static string Seconds(List<TimeSpan> times) => Median(times).TotalSeconds.ToString("F1", CultureInfo.InvariantCulture);

    private static TimeSpan Median(List<TimeSpan> times) => times.Order().ElementAt(times.Count / 2);

    public static int Number(string variable, int usual) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out int asked) ? asked : usual;
}
