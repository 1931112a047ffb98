using System.Diagnostics;
using System.Globalization;
using Cluster.Api.V1;
using Cluster.Benchmarks.Labs;
using Cluster.Rpc;
using Grpc.Core;
using static Cluster.Benchmarks.Fleet.AgentFleet;
using static System.FormattableString;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Fleet;

/// <summary>
/// Thousands of agents in one process, against three real managers: they join, get one large service and many smaller
/// ones, and lose the leader. Only the containers are simulated. Needs root.
/// </summary>
internal sealed class FleetBenchmark(int nodes, int largest, int services, int replicas)
{
    public const string Verb = "measure-fleet";

    private static readonly string[] Managers = AgentFleet.Managers;
    private static readonly TimeProvider Time = TimeProvider.System;
    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(15);

    private readonly FleetCounts _counts = new();
    private readonly List<string> _created = [];

    /// <summary>Uses the settings that the manual advises for very large clusters.</summary>
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        string election = Invariant($"{LabBenchmark.Number("FLEET_ELECTION_MS", 2000)}ms");
        string young = Invariant($"{LabBenchmark.Number("FLEET_GEN0_MB", 128) << 20:X}");
        Environment.SetEnvironmentVariable(YoungHeap, young);
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(Managers.Length, workers: 0, ["--election-timeout", election], ct);
        Environment.SetEnvironmentVariable(YoungHeap, null); // not for the next benchmark
        string heartbeat = Invariant($"{LabBenchmark.Number("FLEET_HEARTBEAT", 20)}s");
        await lab.RunAsync(["exec", Managers[0], "cluster", "node", "update", "--dispatcher-heartbeat", heartbeat], ct);
        await RunBesideLabAsync(Verb, young, ct);
    }

    public static async Task<int> MeasureAsync()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(LabBenchmark.Number("FLEET_MINUTES", 20)), Time);
        FleetBenchmark fleet = new(
            LabBenchmark.Number("FLEET_NODES", 10_000), LabBenchmark.Number("FLEET_LARGEST", 100_000),
            LabBenchmark.Number("FLEET_SERVICES", 1000), LabBenchmark.Number("FLEET_REPLICAS", 1000));
        try
        {
            await fleet.MeasureAsync(limit.Token);
            return 0;
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            return 1;
        }
    }

    private async Task MeasureAsync(CancellationToken ct)
    {
        await using RpcChannel local = BenchmarkLab.ChannelTo(Managers[0]);
        ControlClient control = new(local);
        ulong term = await TermAsync(local, ct);
        Console.WriteLine("| step | seconds | each second | `service ls`, median and longest | `--version`, which calls no daemon "
            + "| CPU seconds: managers; agents | MB of managers | sessions ended |\n|---|---|---|---|---|---|---|---|");
        FleetAgent[] agents = [.. Enumerable.Range(0, nodes).Select(number => new FleetAgent(number, _counts, new InstantTasks()))];
        await StepAsync(Invariant($"{nodes} nodes join"), nodes, Managers[0], () => JoinAsync(control, agents, _counts, ct));
        await StepAsync("idle", 0, Managers[0], () => Task.Delay(Idle, Time, ct));
        await PlaceAsync(control, 1, largest, ct);
        await PlaceAsync(control, services, replicas, ct);

        await using LeaderKill kill = new(BenchmarkLab.Running, Managers);
        await using RpcChannel other = BenchmarkLab.ChannelTo(Managers[1]); // the first one has led so far
        ControlClient survivor = new(other);
        TimeSpan missed = default;
        await StepAsync("the leader is killed amid a tenth more, until all agents are back and all run", 0, Managers[1], async () =>
        {
            int all = _counts.Running + (services / 10 * replicas);
            Task creating = CreateAsync(survivor, services / 10, replicas, ct);
            missed = await kill.RunAsync(ct);
            await creating;
            await UntilAsync(() => _counts.Sessions == nodes && _counts.Running >= all, ct);
        });
        await StepAsync("idle", 0, Managers[0], () => Task.Delay(Idle, Time, ct));
        ListServicesResponse listed = await ListAsync(control, ct);
        int lost = _created.Except(listed.Services.Select(static service => service.Id)).Count();
        Console.WriteLine(Invariant($"\nThe first write after the kill took {missed.TotalSeconds:0.0} s. {lost} services are lost."));
        int replaced = _counts.Assigned - largest - ((_created.Count - 1) * replicas);
        Console.WriteLine(Invariant($"{replaced} tasks were replaced, and {_counts.Moved} removed."));
        Console.WriteLine(Invariant($"There were {await TermAsync(local, ct) - term} elections."));
        await Task.Delay(TimeSpan.FromSeconds(LabBenchmark.Number("FLEET_STAY", 0)), Time, ct);
    }

    private static async Task<ulong> TermAsync(RpcChannel manager, CancellationToken ct) =>
        (await new Api.V1.Managers.ManagersClient(manager).DescribeManagerAsync(new(), cancellationToken: ct)).Term;

    /// <summary>A task counts as assigned when its agent has it.</summary>
    private async Task PlaceAsync(ControlClient control, int count, int each, CancellationToken ct)
    {
        int tasks = count * each, all = _counts.Assigned + tasks;
        await StepAsync(Invariant($"{count} × {each} tasks are assigned"), tasks, Managers[0], async () =>
        {
            await CreateAsync(control, count, each, ct);
            await UntilAsync(() => _counts.Assigned >= all, ct);
        });
        await StepAsync("all are stored as running", 0, Managers[0], () => UntilAsync(() => _counts.Running >= all, ct));
    }

    private Task CreateAsync(ControlClient control, int count, int each, CancellationToken ct) => Parallel.ForAsync(
        0, count, new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = ct },
        async (_, token) => await CreateAsync(control, each, token));

    private async Task CreateAsync(ControlClient control, int count, CancellationToken ct)
    {
        string id = MeasuredService.NewRequestId();
        ServiceSpec spec = new()
        {
            Name = "fleet-" + id, Replicas = count, Container = new() { Image = "lab/web:1" },
            Placement = new() { Constraints = { "node.role==worker" } },
        };
        CreateServiceResponse created = await RepeatAsync(
            () => control.CreateServiceAsync(new() { RequestId = id, Spec = spec }, cancellationToken: ct), ct);
        lock (_created) _created.Add(created.Service.Id);
    }

    private async Task StepAsync(string name, int amount, string listedOn, Func<Task> stepAsync)
    {
        (long began, Dictionary<int, double> before, List<double> lists, List<double> versions) = (Time.GetTimestamp(), CpuSeconds(), [], []);
        Task<double> step = TimedAsync(stepAsync);
        try
        {
            do
            {
                lists.Add(await TimeCommandAsync(listedOn, "service", "ls"));
                versions.Add(await TimeCommandAsync(listedOn, "--version"));
            }
            while (await Task.WhenAny(step, Task.Delay(TimeSpan.FromSeconds(1), Time, CancellationToken.None)) != step);
            await step;
        }
        finally
        {
            double seconds = step.IsCompletedSuccessfully ? await step : Time.GetElapsedTime(began).TotalSeconds;
            string[] used = [.. CpuSeconds().Select(one => Invariant($"{one.Value - before.GetValueOrDefault(one.Key):0.0}"))];
            Console.WriteLine(string.Join(" | ", [
                step.IsCompletedSuccessfully ? $"| {name}" : Invariant(
                    $"| {name}: ended with {_counts.Sessions} sessions, {_counts.Assigned} assigned, {_counts.Running} running"),
                Invariant($"{seconds:0.0}"), amount > 0 && step.IsCompletedSuccessfully ? Invariant($"{amount / seconds:0}") : "",
                MedianAndLongest(lists), MedianAndLongest(versions),
                $"{string.Join(", ", used[..^1])}; {used[^1]}",
                string.Join(", ", Managers.Select(static host => BenchmarkLab.DaemonOf(host).WorkingSet64 >> 20)),
                _counts.TakeFailures() + " |",
            ]));
        }
    }

    private static string MedianAndLongest(List<double> times) =>
        times.Count > 0 ? Invariant($"{times.Order().ElementAt(times.Count / 2):0} ms, {times.Max():0} ms") : "";

    /// <summary>
    /// Returns the milliseconds of the real command, as a person's shell times it. The shell has a session of its own, because
    /// the kernel shares the processors among sessions first. A thread of its own waits for it, because the agents fill the pool.
    /// </summary>
    private static Task<double> TimeCommandAsync(string manager, params string[] arguments) => Task.Factory.StartNew(
        () =>
        {
            string[] line = ["bash", "-c", "time \"$0\" \"$@\" &>/dev/null", Path.Combine(BenchmarkLab.Programs, "cluster"), .. arguments];
            using Process shell = Process.Start(new ProcessStartInfo("setsid", line)
            {
                Environment = { ["CLUSTER_SOCKET"] = BenchmarkLab.SocketOf(manager), [YoungHeap] = null, ["TIMEFORMAT"] = "%R", ["LC_ALL"] = "C" },
                RedirectStandardError = true,
            })!;
            string seconds = shell.StandardError.ReadToEnd();
            shell.WaitForExit();
            return shell.ExitCode == 0 ? 1000 * double.Parse(seconds, CultureInfo.InvariantCulture) : double.PositiveInfinity;
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static async Task<ListServicesResponse> ListAsync(ControlClient control, CancellationToken ct)
    {
        ListServicesResponse all = new();
        do
        {
            ListServicesRequest request = new() { AfterServiceId = all.NextAfterServiceId };
            all.NextAfterServiceId = "";
            all.MergeFrom(await RepeatAsync(() => control.ListServicesAsync(request, cancellationToken: ct), ct));
        }
        while (all.NextAfterServiceId.Length > 0);
        return all;
    }

    private static async Task<double> TimedAsync(Func<Task> workAsync)
    {
        long began = Time.GetTimestamp();
        await workAsync();
        return Time.GetElapsedTime(began).TotalSeconds;
    }
}
