using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Client.Contexts;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Volumes;

/// <summary>
/// Volume commands against a real manager, with agents whose reports lag: they report their volumes only after they have
/// responded to a request for the list.
/// </summary>
public sealed class LateVolumeReportTests : IAsyncLifetime, IDisposable
{
    private readonly CancellationTokenSource _ending = new(TimeSpan.FromMinutes(3), TimeProvider.System);
    private readonly string _identity = Path.GetTempFileName();
    private readonly List<LateAgent> _agents = [];
    private readonly List<Task> _sessions = [];
    private RunningManager _manager = null!;

    public async Task InitializeAsync()
    {
        _manager = await RunningManager.StartAsync();
        using X509Certificate2 user = await _manager.IssueUserAsync("alice", V1.UserRole.Administrator);
        using ECDsa key = user.GetECDsaPrivateKey()!;
        await IdentityBundle
            .Create([_manager.Address.ToString()], user.RawData, key, _manager.Root.RawData)
            .WriteAsync(_identity);
    }

    public async Task DisposeAsync()
    {
        await _ending.CancelAsync();
        await Task.WhenAll(_sessions);
        foreach (LateAgent agent in _agents)
        {
            await agent.Session.DisposeAsync();
        }

        await _manager.DisposeAsync();
        File.Delete(_identity);
    }

    public void Dispose() => _ending.Dispose();

    [Fact]
    public async Task The_managers_know_a_volume_when_its_load_has_ended()
    {
        LateAgent agent = await AddAgentAsync();

        Assert.Equal(new(0, "db\n", ""), await RunAsync($"load --node {agent.Id} db"));

        V1.Node node = Assert.Single(await _manager.NodesAsync(), one => one.Id == agent.Id);
        Assert.Equal(["db"], node.Description.Volumes);
    }

    [Fact]
    public async Task A_load_warns_when_the_report_does_not_come()
    {
        LateAgent agent = await AddAgentAsync();
        agent.Reports = false;

        CliResult result = await RunAsync($"load --node {agent.Id} db");

        Assert.Equal((0, "db\n"), (result.ExitCode, result.Output));
        Assert.StartsWith("warning: volume db has its files, but the managers", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_load_does_not_wait_for_a_volume_that_no_report_names()
    {
        LateAgent full = await AddAgentAsync([
            .. Enumerable.Range(100, ReleasedVolumeLists.MaxNames).Select(static i => $"a{i}"),
        ]);
        LateAgent anonymous = await AddAgentAsync();
        anonymous.Labels = AnonymousVolume.Labels;
        anonymous.Reports = false;

        Assert.Equal(new(0, "db\n", ""), await RunAsync($"load --node {full.Id} db"));
        Assert.Equal(new(0, "db\n", ""), await RunAsync($"load --node {anonymous.Id} db"));
    }

    [Fact]
    public async Task Moves_a_volume_that_was_just_created()
    {
        LateAgent source = await AddAgentAsync();
        LateAgent target = await AddAgentAsync();
        source.Volumes = ["db"];

        Assert.Equal(new(0, "db\n", ""), await RunAsync($"move --detach db {target.Id}"));
    }

    [Fact]
    public async Task Moves_a_volume_to_a_node_that_has_just_removed_one_of_its_name()
    {
        await AddAgentAsync("db");
        LateAgent target = await AddAgentAsync("db");
        target.Volumes = [];

        Assert.Equal(new(0, "db\n", ""), await RunAsync($"move --detach db {target.Id}"));
    }

    [Fact]
    public async Task Refuses_to_move_a_volume_that_no_node_has()
    {
        LateAgent target = await AddAgentAsync();

        Assert.Equal(new(1, "", "cluster: No such volume: db\n"), await RunAsync($"move --detach db {target.Id}"));
    }

    private static NodeDescription Describe(string id, IEnumerable<string> volumes) =>
        new()
        {
            Hostname = id,
            EngineVersion = "1",
            Resources = new(4_000_000_000, 8L << 30),
            CopiesVolumes = true,
            Inventory = NodeInventory.OfNames(volumes.Take(ReleasedVolumeLists.MaxNames)),
        };

    private Task<CliResult> RunAsync(string line) =>
        CliResult.OfAsync(
            static _ => null,
            secret: null,
            ["volume", .. line.Split(' '), "--identity", _identity, "--host", _manager.Address.ToString()],
            "archive"
        );

    private async Task<LateAgent> AddAgentAsync(params string[] volumes)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 certificate = await _manager.JoinWorkerAsync(key);
        DispatcherClientOptions options = new()
        {
            NodeId = CertificateIdentity.TryRead(certificate)!.NodeId,
            Managers = [_manager.Address.ToString()],
            OpenChannel = _ => _manager.Connect(certificate),
            TimeProvider = TimeProvider.System,
            Random = new Random(1),
            Logger = NullLogger.Instance,
        };
        string id = options.NodeId.ToString();
        SessionHello hello = new(Describe(id, volumes), 0, 0, 0);
        LateAgent agent = new(id, await new DispatcherClient(options).OpenAsync(hello, _ending.Token))
        {
            Volumes = volumes,
            Reported = hello.Description,
        };
        _agents.Add(agent);
        _sessions.Add(agent.RunAsync(_ending.Token));
        return agent;
    }

    private sealed record LateAgent(string Id, IDispatcherSession Session)
    {
        public required string[] Volumes { get; set; }

        public required NodeDescription Reported { get; set; }

        public Labels Labels { get; set; } = Labels.Empty;

        public bool Reports { get; set; } = true;

        public async Task RunAsync(CancellationToken ct)
        {
            try
            {
                // A load is still open when the manager asks for the list.
                await Parallel.ForEachAsync(
                    Session.ReadAsync(ct).OfType<ManagerMessage.VolumeDataRequest>(),
                    new ParallelOptions { MaxDegreeOfParallelism = 4, CancellationToken = ct },
                    (one, token) => ServeAsync(one.ExecId, V1.VolumeRequest.Parser.ParseFrom(one.Request.Span), token)
                );
            }
            catch (Exception) when (ct.IsCancellationRequested)
            {
                // The test has ended.
            }
        }

        private async ValueTask ServeAsync(string execId, V1.VolumeRequest request, CancellationToken ct)
        {
            if (request.Action == V1.VolumeAction.Load)
            {
                Volumes = [.. Volumes, request.Volume];
                await Session.ServeExecAsync(execId, static (_, _) => Task.FromResult(0), ct);
                return;
            }

            NodeDescription listed = Describe(Id, Volumes);
            await Session.ServeExecAsync(execId, (client, _) => ListAsync(client, request.Volume, ct), ct);
            if (Reports && listed != Reported)
            {
                Reported = listed;
                await Session.SendAsync(new AgentMessage.NodeStatusUpdate(listed, LeaveState.None), ct);
            }
        }

        private async Task<int> ListAsync(IExecClient client, string name, CancellationToken ct)
        {
            if (Volumes.Contains(name))
            {
                V1.Volume volume = new() { Name = name, Labels = { Labels.Items } };
                await client.WriteAsync(
                    ContainerStream.Stdout,
                    new V1.NodeVolumes { Volumes = { volume } }.ToByteArray(),
                    ct
                );
            }

            return 0;
        }
    }
}
