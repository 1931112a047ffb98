using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Agent.Volumes;
using Cluster.Client.CommandLine;
using Cluster.Client.Connection;
using Cluster.Client.Contexts;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Volumes;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Import.Data;

/// <summary>A real manager, and a worker that only serves requests about its real volumes.</summary>
public sealed class SyncCluster : IAsyncLifetime, IDisposable
{
    /// <summary>For this volume, the worker knows only the actions of an older release.</summary>
    public const string OldVolume = "old";

    private readonly CancellationTokenSource _ending = new();
    private IDispatcherSession _session = null!;
    private Task _serving = Task.CompletedTask;

    internal SnapshotNode Node { get; } = new();

    internal RunningManager Manager { get; private set; } = null!;

    internal DaemonConnection Daemon { get; private set; } = null!;

    internal string NodeId { get; private set; } = "";

    public async Task InitializeAsync()
    {
        Manager = await RunningManager.StartAsync();
        using X509Certificate2 user = await Manager.IssueUserAsync("alice", V1.UserRole.Operator);
        using ECDsa userKey = user.GetECDsaPrivateKey()!;
        string[] managers = [Manager.Address.ToString()];
        IdentityBundle identity = IdentityBundle.Create([.. managers], user.RawData, userKey, Manager.Root.RawData);
        CliContext context = new() { RawOutput = TextWriter.Null, RawError = TextWriter.Null };
        Daemon = new DaemonConnection(context, "test", () => identity);

        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X509Certificate2 certificate = await Manager.JoinWorkerAsync(key);
        DispatcherClientOptions options = new()
        {
            NodeId = CertificateIdentity.TryRead(certificate)!.NodeId,
            Managers = [.. managers],
            OpenChannel = _ => Manager.Connect(certificate),
            TimeProvider = TimeProvider.System,
            Random = new Random(1),
            Logger = NullLogger.Instance,
        };
        NodeId = options.NodeId.ToString();
        _session = await new DispatcherClient(options).OpenAsync(new SessionHello(Describe(), 0, 0, 0), _ending.Token);
        _serving = Parallel.ForEachAsync(
            _session.ReadAsync(_ending.Token).OfType<ManagerMessage.VolumeDataRequest>(),
            new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = _ending.Token },
            async (request, ct) =>
                await _session
                    .ServeExecAsync(request.ExecId, (client, token) => ServeAsync(request, client, token), ct)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing)
        );
    }

    public async Task DisposeAsync()
    {
        await _ending.CancelAsync();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _session.DisposeAsync();
        Daemon.Dispose();
        await Manager.DisposeAsync();
        Node.Dispose();
    }

    public void Dispose() => _ending.Dispose();

    private NodeDescription Describe() =>
        new()
        {
            Hostname = "w1",
            EngineVersion = "1",
            Resources = new(4_000_000_000, 8L << 30),
            Inventory = NodeInventory.OfNames(Node.Store.Named().Select(static volume => volume.Name)),
        };

    private async Task<int> ServeAsync(
        ManagerMessage.VolumeDataRequest message,
        IExecClient client,
        CancellationToken ct
    )
    {
        V1.VolumeRequest request = V1.VolumeRequest.Parser.ParseFrom(message.Request.Span);
        FakeVolumes volumes = new();
        if (request.Action == V1.VolumeAction.List)
        {
            await _session.SendAsync(AgentMessage.Heartbeat.Instance, ct);

            // The worker reports late: only when a manager asks.
            await _session.SendAsync(new AgentMessage.NodeStatusUpdate(Describe(), LeaveState.None), ct);
            foreach (string name in Describe().Inventory.Names)
            {
                volumes.All[name] = [];
            }
        }
        else if (request.Volume == OldVolume)
        {
            request.Action = V1.VolumeAction.Unspecified;
        }

        return await new VolumeRequests(volumes, Node.Snapshots, null).ServeAsync(request.ToByteArray(), client, ct);
    }
}
