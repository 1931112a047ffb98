using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Hosting;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Cluster.Testing.Agent;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Manager;

/// <summary>
/// A manager and an agent as they run, with TLS between them; only containers and kernel are played. Waits for what happens, never for time.
/// </summary>
public sealed class DeliveryTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("cluster-delivery-").FullName;
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly CancellationTokenSource _giveUp = new(TimeSpan.FromMinutes(2), TimeProvider.System);
    private readonly SimulatedMachine _machine = new();
    private readonly InMemoryContainerRuntime _runtime;
    private RunningManager _manager = null!;
    private RpcChannel _channel = null!;
    private X509Certificate2 _worker = null!;

    public DeliveryTests() => _runtime = new InMemoryContainerRuntime(_machine, TimeProvider.System);

    private NodeId Node => CertificateIdentity.TryRead(_worker)!.NodeId;

    public async Task InitializeAsync()
    {
        _manager = await RunningManager.StartAsync();
        _channel = _manager.Connect(_manager.ManagerCertificate);
        _worker = await _manager.JoinWorkerAsync(_key);
    }

    public async Task DisposeAsync()
    {
        await _channel.DisposeAsync();
        await _manager.DisposeAsync();
        _key.Dispose();
        _giveUp.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_task_gets_its_secret_and_its_network_also_from_an_agent_that_was_restarted()
    {
        ControlClient control = new(_channel);
        await control.CreateFileAsync(new CreateFileRequest
        {
            RequestId = Base36.Format(1),
            Spec = new FileSpec { Kind = FileKind.Secret, Name = "key", Content = ByteString.CopyFromUtf8("hunter2") },
        });
        await control.CreateNetworkAsync(new CreateNetworkRequest { RequestId = Base36.Format(2), Spec = new NetworkSpec { Name = "back" } });
        await RunAgentAsync(async () =>
        {
            await control.CreateServiceAsync(Service("web", 3));
            await WhenAsync(() => _machine.Table.Tasks.Count == 1 && _machine.Table.Tasks[0].TakesConnections);
            NetworkTable table = _machine.Table;
            Assert.Equal((2, "127.0.0.1", "127.0.0.1"), (table.Networks.Count, table.NodeAddress.ToString(), table.Tasks[0].NodeAddress.ToString()));
            Assert.Equal(
                ("web", 8080, 2), (table.Services[0].Name, table.Services[0].PublishedPorts[0].PublishedPort, table.Tasks[0].Addresses.Count));
            Assert.Equal(["hunter2"], Contents());
        });
        Assert.Equal(-1, File.ReadAllBytes(Path.Combine(_directory, "tasks")).AsSpan().IndexOf("hunter2"u8));

        await RunAgentAsync(async () =>
        {
            await control.CreateServiceAsync(Service("more", 4));
            await WhenAsync(() => _machine.Table.Tasks.Count(task => task.TakesConnections) == 2);
            Assert.Equal(["hunter2", "hunter2"], Contents());
        });
    }

    /// <summary>Lines of one moment too, of which some had come.</summary>
    [Fact]
    public async Task Who_follows_logs_misses_no_line_and_sees_none_twice_though_the_node_is_away_for_a_while()
    {
        DateTimeOffset then = TimeProvider.System.GetUtcNow();
        TaskId task = default;
        AsyncServerStreamingCall<LogBatch> logs = null!;
        await RunAgentAsync(async () =>
        {
            await _manager.CreateServiceAsync("web", Base36.Format(1), replicas: 1);
            await WhenAsync(() => _machine.Containers.Values.Any(container => container.State == RuntimeTaskState.Running));
            task = _machine.Containers.Keys.Single();
            Print("one", "two");
            string service = (await new ControlClient(_channel).GetServiceAsync(new GetServiceRequest { Service = "web" })).Service.Id;
            logs = new Logs.LogsClient(_channel).SubscribeLogs(new SubscribeLogsRequest { ServiceId = service, Follow = true, Tail = 1 });
            Assert.Equal(["two"], await ReadAsync(1));
        });
        Print("three");
        await RunAgentAsync(async () =>
        {
            Print("four");
            Assert.Equal(["three", "four"], await ReadAsync(2));
        });
        logs.Dispose();

        void Print(params string[] lines) => _runtime.Change(() =>
        {
            foreach (string line in lines)
                _machine.Log(task, new ContainerLogLine(then, ContainerStream.Stdout, System.Text.Encoding.UTF8.GetBytes(line)));
        });

        async Task<List<string>> ReadAsync(int count)
        {
            List<string> lines = [];
            while (lines.Count < count && await logs.ResponseStream.MoveNext(_giveUp.Token))
                lines.AddRange(logs.ResponseStream.Current.Lines.Select(line => line.Data.ToStringUtf8()));
            return lines;
        }
    }

    /// <summary>This agent has no log store, so it refuses a search as an older version does.</summary>
    [Fact]
    public async Task Filters_the_logs_of_a_node_that_cannot_search() => await RunAgentAsync(async () =>
    {
        await _manager.CreateServiceAsync("web", Base36.Format(1), replicas: 1);
        await WhenAsync(() => _machine.Containers.Values.Any(container => container.State == RuntimeTaskState.Running));
        DateTimeOffset then = TimeProvider.System.GetUtcNow();
        _runtime.Change(() =>
        {
            foreach ((int second, string line) in ((string[])["fine", "error 1", "error 2"]).Index())
                _machine.Log(_machine.Containers.Keys.Single(), new(then.AddSeconds(second), default, System.Text.Encoding.UTF8.GetBytes(line)));
        });
        SubscribeLogsRequest request = new()
        {
            ServiceId = (await new ControlClient(_channel).GetServiceAsync(new GetServiceRequest { Service = "web" })).Service.Id,
            Tail = -1,
            Search = new() { Matches = { new LogMatch { Pattern = "err.r" } }, UntilTicks = then.AddSeconds(1).UtcTicks },
        };
        LogBatch all = new();
        while (all.Lines.Count == 0) // the manager may not know yet that the task runs
        {
            all = new();
            using AsyncServerStreamingCall<LogBatch> call = new Logs.LogsClient(_channel).SubscribeLogs(request, cancellationToken: _giveUp.Token);
            while (await call.ResponseStream.MoveNext(_giveUp.Token)) all.MergeFrom(call.ResponseStream.Current);
        }

        Assert.Equal("error 1", Assert.Single(all.Lines).Data.ToStringUtf8());
        Assert.Contains(all.Warnings, warning => warning.Contains("runs an older version", StringComparison.Ordinal));
    });

    [Fact]
    public async Task Says_what_containers_use() => await RunAgentAsync(async () =>
    {
        await _manager.CreateServiceAsync("web", Base36.Format(1), replicas: 1);
        NodeUsage? node = null;
        while (node is not { Error: "" })
        {
            // Nothing is said of a task before it runs, and a busy node is not waited for.
            using AsyncServerStreamingCall<NodeUsage> call = new Usage.UsageClient(_channel).ReadUsage(new ReadUsageRequest { Service = "web" });
            if (await call.ResponseStream.MoveNext(_giveUp.Token)) node = call.ResponseStream.Current;
            else await Task.Delay(20, _giveUp.Token);
        }

        Assert.Equal((Node.ToString(), "", 1 << 20), (node.NodeId, node.Error, Assert.Single(node.Tasks).MemoryBytes));
        Assert.True(node.Machine.CpuMicroseconds > 0 && node.Machine.MemoryBytes > 0);
    });

    [Fact]
    public async Task Tells_figures_and_timelines_also_after_a_restart()
    {
        Cluster.Api.V1.Insight.InsightClient insight = new(_channel);
        string task = "";
        await RunAgentAsync(async () =>
        {
            await _manager.CreateServiceAsync("web", Base36.Format(1), replicas: 1);
            ReadFiguresResponse figures;
            while ((figures = await insight.ReadFiguresAsync(
                new() { Service = "web" }, cancellationToken: _giveUp.Token)).Points.Count == 0)
                await Task.Delay(100, _giveUp.Token);
            Assert.InRange(figures.Points[^1].Figures.MemoryBytes, 1, 1.01 * (1 << 20));
            task = (await new ControlClient(_channel).ListTasksAsync(new ListTasksRequest())).Tasks[0].Id;
        });
        await RunAgentAsync(async () =>
        {
            TaskTimeline timeline;
            while ((timeline = (await insight.ReadTimelinesAsync(new() { TaskIds = { task } })).Timelines[0]).IsPartial
                || timeline.Steps[^1].Name != "running")
                await Task.Delay(100, _giveUp.Token);
            Assert.Equal("created accepted preparing ready starting running",
                string.Join(' ', timeline.Steps.Select(step => step.Name)));
        });
    }

    private string[] Contents() => [.. _machine.Containers.Values.SelectMany(container => container.Plan.Secrets)
        .Select(file => System.Text.Encoding.UTF8.GetString(file.Content.AsSpan()))];

    private static CreateServiceRequest Service(string name, int request) => new()
    {
        RequestId = Base36.Format((UInt128)request),
        Spec = new ServiceSpec
        {
            Name = name,
            Container = new ContainerSpec
            {
                Image = "lab/web:1",
                Files = { new FileReference { Kind = FileKind.Secret, Name = "key", Target = "key", Mode = 0x100 } },
            },
            Networks = { new NetworkAttachment { Name = "back" } },
            Ports = { new PortSpec { Protocol = PortProtocol.Tcp, TargetPort = 80, PublishedPort = 8077 + request, Mode = PublishMode.Ingress } },
        },
    };

    private async Task RunAgentAsync(Func<Task> body)
    {
        using CancellationTokenSource stopping = CancellationTokenSource.CreateLinkedTokenSource(_giveUp.Token);
        Task running = new AgentHost(new AgentHostOptions
        {
            ClusterId = _manager.Cluster.Id,
            NodeId = Node,
            StatePath = Path.Combine(_directory, "tasks"),
            Runtime = _runtime,
            Networks = new InMemoryNetworkDriver(_machine, _runtime),
            Insight = new(
                _directory,
                new(_runtime.ReadUsageAsync, _ => Task.FromResult<ProxyStatus?>(null),
                    (_, _, _) => throw new IOException("no kernel")),
                TimeProvider.System,
                NullLogger.Instance),
            Dispatcher = new DispatcherClient(new DispatcherClientOptions
            {
                NodeId = Node,
                Managers = [_manager.Address.ToString()],
                OpenChannel = _ => _manager.Connect(_worker),
                Random = new Random(1),
                Logger = NullLogger.Instance,
            }),
            DescribeAsync = _ => Task.FromResult(new Cluster.Model.Objects.NodeDescription
            {
                Hostname = "w1",
                Os = "linux",
                Architecture = "amd64",
                Resources = new(1_000_000_000, 1 << 30),
            }),
            Logger = NullLogger.Instance,
        }).RunAsync(stopping.Token);
        await await Task.WhenAny(body(), running);
        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    /// <summary>When it is so on the machine.</summary>
    private async Task WhenAsync(Func<bool> condition)
    {
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Action look = () =>
        {
            if (condition()) reached.TrySetResult();
        };
        _runtime.Changed += look;
        _runtime.Change(() => { });
        await reached.Task.WaitAsync(_giveUp.Token);
        _runtime.Changed -= look;
    }
}
