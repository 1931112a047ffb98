using System.Text.Json.Nodes;
using Cluster.Benchmarks.Labs;
using static System.FormattableString;

namespace Cluster.Benchmarks.Swarm;

/// <summary>The steps of one round, on a new lab of either product. Nothing here knows which product it is.</summary>
internal sealed class Round(BenchmarkLab lab, DockerEngine engine, SwarmOptions options)
{
    /// <summary>The manager that gets the requests, and runs the client container.</summary>
    public const string ClientHost = "m1";

    /// <summary>How the titles of the measurements begin that the README quotes. Those of memory follow the node's role.</summary>
    public const string Update = "Rolling update",
        Scale = "Scale",
        NodeLoss = "Node loss",
        AfterStart = "after start",
        Idle = "idle";

    public static readonly string[] Managers = ["m1", "m2", "m3"];
    public static readonly string[] Workers = ["w1", "w2"];

    private const string LostWorker = "w2";

    /// <summary>Keeps the remaining work of one step out of the next.</summary>
    private static readonly TimeSpan PauseBetweenSteps = TimeSpan.FromSeconds(2);

    private readonly WebService _service = new(engine, options.UseRoutingMesh);

    public async Task<RoundResult> RunAsync(CancellationToken ct)
    {
        JsonNode version = await engine.GetAsync("version", ct);
        string containerd = await lab.RunAsync(["exec", ClientHost, "containerd", "--version"], ct);
        RoundResult result = new(WithoutSuffix(version.Text("Version")), WithoutSuffix(containerd.Split(' ')[2]));
        await Task.Delay(PauseBetweenSteps, TimeProvider.System, ct);
        await MeasureMemoryAsync(AfterStart);

        int clientProcess = await ClientService.StartAsync(engine, ClientHost, ct);
        using ServiceProbe probe = await ServiceProbe.StartAsync(clientProcess, options.UseRoutingMesh);

        ServiceState created = new(options.Replicas, Version: "v1", Hosts: [.. Managers, .. Workers]);
        await MeasureStepAsync(Invariant($"Create {created.Replicas} replicas"), () => CreateAsync(created, probe, ct));

        ServiceState updated = created with { Version = "v2" };
        await MeasureStepAsync(Invariant($"{Update} of {updated.Replicas} replicas"), () =>
            UpdateAsync(updated, probe, ct)
        );
        await _service.WaitForCompletedUpdateAsync(ct);

        ServiceState scaled = updated with { Replicas = options.ScaledReplicas };
        await MeasureStepAsync(Invariant($"{Scale} from {updated.Replicas} to {scaled.Replicas} replicas"), () =>
            UpdateAsync(scaled, probe, ct)
        );

        await Task.Delay(IdleBenchmark.IdleTime, TimeProvider.System, ct);
        await MeasureMemoryAsync(Invariant($"{Idle} with {scaled.Replicas} replicas in the cluster"));

        await MeasureStepAsync($"{NodeLoss}, until all replicas respond", () => LoseWorkerAsync(scaled, probe, ct));
        await MeasureStepAsync("Leader loss, until the next write", () => LeaderLoss.MeasureAsync(lab, engine, ct));
        return result;

        async Task MeasureStepAsync(string title, Func<Task<TimeSpan>> step)
        {
            await Task.Delay(PauseBetweenSteps, TimeProvider.System, ct);
            TimeSpan time = await step();
            result.Times.Add(title, time);
            await Console.Error.WriteLineAsync(Invariant($"  {title}: {time.TotalSeconds:F2} s"));
        }

        async Task MeasureMemoryAsync(string when)
        {
            result.Memory.Add($"Manager {when}", await NodeMemory.ReadMeanAsync(lab, Managers, ct));
            result.Memory.Add($"Worker {when}", await NodeMemory.ReadMeanAsync(lab, Workers, ct));
        }
    }

    /// <summary>Debian appends its own part, as in 28.5.2+dfsg4.</summary>
    private static string WithoutSuffix(string version) => version.Split(['+', '~'])[0].Trim();

    private async Task<TimeSpan> CreateAsync(ServiceState wanted, ServiceProbe probe, CancellationToken ct)
    {
        long begin = TimeProvider.System.GetTimestamp();
        await _service.CreateAsync(wanted, ct);
        return await ConvergeAsync(begin, wanted, probe, ct);
    }

    private async Task<TimeSpan> UpdateAsync(ServiceState wanted, ServiceProbe probe, CancellationToken ct)
    {
        long begin = TimeProvider.System.GetTimestamp();
        await _service.UpdateAsync(wanted, ct);
        return await ConvergeAsync(begin, wanted, probe, ct);
    }

    private async Task<TimeSpan> LoseWorkerAsync(ServiceState before, ServiceProbe probe, CancellationToken ct)
    {
        List<string> hosts = await _service.HostsOfRunningTasksAsync(before.Version, ct);
        if (!hosts.Contains(LostWorker))
        {
            throw new InvalidOperationException($"no replica runs on {LostWorker}: increase LAB_SCALED");
        }

        ServiceState wanted = before with { Hosts = [.. before.Hosts.Where(host => host != LostWorker)] };
        return await HostFailure.MeasureAsync(lab, LostWorker, begin => ConvergeAsync(begin, wanted, probe, ct), ct);
    }

    /// <returns>The time until the client saw the state. That the managers agree is checked afterwards.</returns>
    private async Task<TimeSpan> ConvergeAsync(
        long begin,
        ServiceState wanted,
        ServiceProbe probe,
        CancellationToken ct
    )
    {
        await probe.WaitForAsync(wanted, ct);
        TimeSpan elapsed = TimeProvider.System.GetElapsedTime(begin);
        await _service.WaitForTasksAsync(wanted, ct);
        return elapsed;
    }
}
