using Cluster.Api.V1;
using Cluster.Benchmarks.Labs;
using Cluster.Rpc;
using static System.FormattableString;
using static Cluster.Benchmarks.Fleet.AgentFleet;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Fleet;

/// <summary>
/// A fleet as people run it: applications with an overlay network, a route and a published port each, all of which get
/// a rolling update. It measures the time from a healthy task to its endpoint on the last node. Needs root.
/// </summary>
internal sealed class FleetUpdateBenchmark(ControlClient control)
{
    public const string Verb = "measure-fleet-updates";

    private const int ServicesPerApplication = 5;
    private const int FirstPublishedPort = 10_000;
    private const string AgentsYoungHeap = "8000000";

    private static readonly int Nodes = LabBenchmark.Number("FLEET_NODES", 1000);
    private static readonly int Services = LabBenchmark.Number("FLEET_SERVICES", 500);
    private static readonly int Replicas = LabBenchmark.Number("FLEET_REPLICAS", 3);
    private static readonly int UpdatesAtOnce = LabBenchmark.Number("FLEET_UPDATES", 50);
    private static readonly TimeSpan StatusPeriod = TimeSpan.FromMilliseconds(500);

    private readonly FleetCounts _counts = new();
    private readonly TimedTasks _tasks = new(Nodes);

    /// <summary>The managers run no tasks, and expect fewer heartbeats, because the agents share their CPUs.</summary>
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(AgentFleet.Managers.Length, ct);
        foreach (string manager in AgentFleet.Managers)
        {
            await lab.RunAsync(["exec", "m1", "cluster", "node", "update", "--availability", "drain", manager], ct);
        }

        await lab.RunAsync(["exec", "m1", "cluster", "node", "update", "--dispatcher-heartbeat", "20s"], ct);
        await RunBesideLabAsync(Verb, AgentsYoungHeap, ct);
    }

    public static async Task<int> MeasureAsync()
    {
        TimeSpan minutes = TimeSpan.FromMinutes(LabBenchmark.Number("FLEET_MINUTES", 20));
        using CancellationTokenSource limit = new(minutes, TimeProvider.System);
        await using RpcChannel manager = BenchmarkLab.ChannelTo(AgentFleet.Managers[0]);
        await new FleetUpdateBenchmark(new ControlClient(manager)).MeasureAsync(limit.Token);
        return 0;
    }

    private async Task MeasureAsync(CancellationToken ct)
    {
        await JoinAsync(control, [.. Enumerable.Range(0, Nodes).Select(NewAgent)], _counts, ct);
        Console.WriteLine(Invariant($"{Nodes} nodes, {Services} services of {Replicas} tasks\n"));
        Console.WriteLine(
            "| step | seconds | CPU seconds: managers; agents | endpoints | count | median | p99 | longest |"
        );
        Console.WriteLine("|---|---|---|---|---|---|---|---|");
        await MeasureStepAsync(Invariant($"create all, {UpdatesAtOnce} at a time"), CreateAsync, ct);
        await MeasureStepAsync(Invariant($"update all, {UpdatesAtOnce} at a time"), UpdateAsync, ct);
        string failures = _counts.TakeFailures();
        Console.WriteLine($"\nSessions that ended: {(failures.Length == 0 ? "none" : failures)}.");
    }

    /// <summary>The managers' own agents build rules for each address. The lab has no route to any of them.</summary>
    private FleetAgent NewAgent(int number) =>
        new(number, _counts, _tasks) { DataPathAddress = Invariant($"198.18.{number / 250}.{1 + (number % 250)}") };

    /// <summary>Each step gives every service a full set of new tasks, and ends when all their endpoints have spread.</summary>
    private async Task MeasureStepAsync(
        string name,
        Func<int, CancellationToken, ValueTask> changeService,
        CancellationToken ct
    )
    {
        TimeSpan began = FleetAgent.Now;
        Dictionary<int, double> cpuBefore = CpuSeconds();
        int tasks = _counts.Assigned + (Services * Replicas);
        ParallelOptions options = new() { MaxDegreeOfParallelism = UpdatesAtOnce, CancellationToken = ct };
        await Parallel.ForAsync(0, Services, options, changeService);
        await UntilAsync(() => HaveSpread(tasks), ct);

        double seconds = (FleetAgent.Now - began).TotalSeconds;
        string[] cpu = [.. CpuSeconds().Select(one => Invariant($"{one.Value - cpuBefore[one.Key]:0}"))];
        string step = Invariant($"| {name} | {seconds:0} | {string.Join(", ", cpu[..^1])}; {cpu[^1]} ");
        EndpointSpread[] spreads = [.. _tasks.Spreads.Where(spread => spread.HealthyAt >= began)];
        Console.WriteLine($"{step}| on every node | {Summarize(spreads.Where(static one => one.IsForEveryNode))} |");
        Console.WriteLine(
            $"| | | | on their overlay | {Summarize(spreads.Where(static one => !one.IsForEveryNode))} |"
        );
    }

    /// <summary>Whether this many tasks have become healthy since the start, and all their endpoints have spread.</summary>
    private bool HaveSpread(int tasks)
    {
        if (_counts.Assigned > tasks)
        {
            throw new InvalidOperationException(
                $"tasks were replaced, because the machine is overloaded. Sessions ended: {_counts.TakeFailures()}"
            );
        }

        return _counts.Running >= tasks && _tasks.Spreads.All(static spread => spread.IsComplete);
    }

    private static string Summarize(IEnumerable<EndpointSpread> spreads)
    {
        double[] seconds = [.. spreads.Select(static spread => spread.Duration.TotalSeconds).Order()];
        double median = seconds[seconds.Length / 2];
        double p99 = seconds[seconds.Length * 99 / 100];
        return Invariant($"{seconds.Length} | {median:0.00} s | {p99:0.00} s | {seconds[^1]:0.00} s");
    }

    /// <summary>An application's first service has a route, its second a published port, and the others neither.</summary>
    private async ValueTask CreateAsync(int number, CancellationToken ct)
    {
        int application = number / ServicesPerApplication;
        string network = Invariant($"app{application}");
        ServiceSpec spec = new()
        {
            Name = NameOf(number),
            Replicas = Replicas,
            Container = new() { Image = "lab/web:1" },
            Networks = { new NetworkAttachment { Name = network } },
            Update = new() { Order = UpdateOrder.StartFirst },
        };
        if (number % ServicesPerApplication == 0)
        {
            // Without TLS, so that no certificate is ordered.
            spec.Routes.Add(
                new Route
                {
                    Host = $"{network}.test",
                    Port = 80,
                    Tls = RouteTlsMode.Off,
                }
            );
        }
        else if (number % ServicesPerApplication == 1)
        {
            spec.Ports.Add(new PortSpec { TargetPort = 80, PublishedPort = FirstPublishedPort + application });
        }

        // The services of an application share this request id, so the network is created once.
        CreateNetworkRequest overlay = new()
        {
            RequestId = Model.Ids.Base36.Format((UInt128)(application + 1)),
            Spec = new() { Name = network },
        };
        await RepeatAsync(() => control.CreateNetworkAsync(overlay, cancellationToken: ct), ct);
        CreateServiceRequest request = new() { RequestId = MeasuredService.NewRequestId(), Spec = spec };
        await RepeatAsync(() => control.CreateServiceAsync(request, cancellationToken: ct), ct);
        await PollAsync(number, static response => response.Counts.Running >= Replicas, ct);
    }

    private async ValueTask UpdateAsync(int number, CancellationToken ct)
    {
        Service service = (await GetAsync(number, ct)).Service;
        service.Spec.Container.Image = "lab/web:2";
        UpdateServiceRequest request = new()
        {
            RequestId = MeasuredService.NewRequestId(),
            ServiceId = service.Id,
            Version = service.Meta.Version,
            Spec = service.Spec,
        };
        await RepeatAsync(() => control.UpdateServiceAsync(request, cancellationToken: ct), ct);
        service = await PollAsync(
            number,
            static response => response.Service.Update is { State: not UpdateState.Updating },
            ct
        );
        if (service.Update.State != UpdateState.Completed)
        {
            throw new InvalidOperationException($"the update of {service.Spec.Name} failed: {service.Update.Message}");
        }
    }

    private async Task<Service> PollAsync(int number, Func<GetServiceResponse, bool> isDone, CancellationToken ct)
    {
        GetServiceResponse response;
        do
        {
            await Task.Delay(StatusPeriod, TimeProvider.System, ct);
            response = await GetAsync(number, ct);
        } while (!isDone(response));

        return response.Service;
    }

    private Task<GetServiceResponse> GetAsync(int number, CancellationToken ct)
    {
        GetServiceRequest request = new() { Service = NameOf(number) };
        return RepeatAsync(() => control.GetServiceAsync(request, cancellationToken: ct), ct);
    }

    private static string NameOf(int number) => Invariant($"service{number}");
}
