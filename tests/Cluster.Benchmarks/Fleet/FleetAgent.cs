using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Threading.Channels;
using Cluster.Agent.Session;
using Cluster.Api.V1;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;
using AgentMessage = Cluster.Api.V1.AgentMessage;
using ManagerMessage = Cluster.Api.V1.ManagerMessage;
using Task = System.Threading.Tasks.Task;
using TaskStatusUpdate = Cluster.Api.V1.TaskStatusUpdate;

namespace Cluster.Benchmarks.Fleet;

/// <summary>
/// An agent without containers. It has its own certificate and connection, sends heartbeats, chooses managers as a real
/// agent does, and reports each task as running when it gets it.
/// </summary>
internal sealed class FleetAgent(int number, FleetCounts counts)
{
    private const int MostUpdates = 1000;

    /// <summary>
    /// Real agents have a processor each. These share one, and would all time out if they began their handshakes at once.
    /// </summary>
    private static readonly SemaphoreSlim Connecting = new(64);

    private readonly Dictionary<(AssignmentKind Kind, string Id), ByteString> _held = [];
    private readonly HashSet<string> _unreported = [];
    private readonly Hello _hello = new()
    {
        Description = new NodeDescription
        {
            Hostname = FormattableString.Invariant($"fleet{number}"), Os = "linux", Architecture = "amd64",
            Resources = new Resources { NanoCpus = 16_000_000_000, MemoryBytes = 64L << 30 },
        },
    };

    private SslStreamCertificateContext? _certificate;

    /// <summary>The benchmark has made the managers itself, so it spares the processors the check of their chain.</summary>
    public static RpcChannel Connect(string manager, SslStreamCertificateContext? certificate) => new(new()
    {
        Address = RpcAddress.Parse(manager),
        Tls = new RpcClientTls { Certificate = () => certificate, ValidateServer = static (_, _, _, _) => true },
    });

    public async Task JoinAsync(RpcChannel manager, string token, CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        byte[] csr = new CertificateRequest("", key, HashAlgorithmName.SHA256).CreateSigningRequest();
        IssueNodeCertificateResponse issued = await FleetBenchmark.RepeatAsync(
            () => new CertificateAuthority.CertificateAuthorityClient(manager).IssueNodeCertificateAsync(
                new() { CsrDer = ByteString.CopyFrom(csr), Token = token, Description = _hello.Description },
                cancellationToken: ct),
            ct);
        X509Certificate2[] chain =
            [.. issued.CertificateChainDer.Concat(issued.RootCertificateDer).Select(static der => X509CertificateLoader.LoadCertificate(der.Span))];
        _certificate = SslStreamCertificateContext.Create(chain[0].CopyWithPrivateKey(key), [.. chain[1..]], offline: true);
    }

    public async Task RunAsync(Model.Specs.ValueList<string> managers, CancellationToken ct)
    {
        ManagerRemotes remotes = new(managers, new Random(number));
        while (!ct.IsCancellationRequested)
        {
            long began = TimeProvider.System.GetTimestamp();
            try
            {
                await ServeAsync(remotes.Current, ct);
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException or InvalidOperationException)
            {
                counts.Failed(e is RpcException rpc ? rpc.Status.Detail : e.Message);
            }

            await Task.Delay(remotes.Ended(TimeProvider.System.GetElapsedTime(began)), TimeProvider.System, ct);
        }
    }

    private async Task ServeAsync(string manager, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await Connecting.WaitAsync(ct);
        ending.CancelAfter(ManagerRemotes.WelcomeTimeout);
        await using RpcChannel channel = Connect(manager, _certificate);
        using AsyncDuplexStreamingCall<AgentMessage, ManagerMessage> call =
            new Dispatcher.DispatcherClient(channel).Session(cancellationToken: ending.Token);
        try
        {
            await call.RequestStream.WriteAsync(new AgentMessage { Hello = _hello }, CancellationToken.None);
            if (!await call.ResponseStream.MoveNext(CancellationToken.None)) return;
        }
        finally
        {
            Connecting.Release();
        }

        TimeSpan period = TimeSpan.FromTicks(call.ResponseStream.Current.Welcome.HeartbeatPeriodTicks);
        Channel<AgentMessage> outgoing = Channel.CreateUnbounded<AgentMessage>();
        using ITimer beats = TimeProvider.System.CreateTimer(
            _ => outgoing.Writer.TryWrite(new AgentMessage { Heartbeat = new() }), null, period, period);
        _ = WriteAsync(outgoing.Reader, call.RequestStream);
        Interlocked.Increment(ref counts.Sessions);
        try
        {
            (ulong sequence, string[] sent) = (0, []);
            do
            {
                ending.CancelAfter(3 * period);
                ManagerMessage message = call.ResponseStream.Current;
                if (message.Assignments is { } assignments) Take(assignments);
                if (message.InventoryRequest is not null) outgoing.Writer.TryWrite(Inventory());
                if (message.StatusAck is not null)
                {
                    _unreported.ExceptWith(sent);
                    Interlocked.Add(ref counts.Running, sent.Length);
                    sent = [];
                }

                if (sent.Length > 0 || _unreported.Count == 0) continue;
                outgoing.Writer.TryWrite(Report(++sequence, sent = [.. _unreported.Take(MostUpdates)]));
            }
            while (await call.ResponseStream.MoveNext(CancellationToken.None));
        }
        finally
        {
            Interlocked.Decrement(ref counts.Sessions);
            outgoing.Writer.Complete();
        }
    }

    /// <summary>A failed write ends the call, which the reader sees.</summary>
    private static async Task WriteAsync(ChannelReader<AgentMessage> messages, IClientStreamWriter<AgentMessage> stream)
    {
        await foreach (AgentMessage message in messages.ReadAllAsync()) await stream.WriteAsync(message);
    }

    private void Take(Assignments change)
    {
        foreach (AssignmentItem item in change.Removed)
        {
            if (_held.Remove((item.Kind, item.Id)) && item.Kind == AssignmentKind.Task)
                Interlocked.Increment(ref counts.Moved);
        }

        foreach (AssignmentItem item in change.Put)
        {
            if (item.Kind == AssignmentKind.Task && !_held.ContainsKey((item.Kind, item.Id)) && _unreported.Add(item.Id))
                Interlocked.Increment(ref counts.Assigned);
            _held[(item.Kind, item.Id)] = item.Digest;
        }

        if (!change.More)
            (_hello.Incarnation, _hello.Version, _hello.Digest) = (change.Incarnation, change.Version, change.Digest);
    }

    private AgentMessage Inventory() => new()
    {
        Inventory = new()
        {
            Items = { _held.Select(static item => new AssignmentItem { Kind = item.Key.Kind, Id = item.Key.Id, Digest = item.Value }) },
        },
    };

    private static AgentMessage Report(ulong sequence, string[] tasks)
    {
        Api.V1.TaskStatus running = new() { State = TaskState.Running, Message = "started", Pid = 1000 };
        return new()
        {
            Statuses = new()
            {
                Sequence = sequence,
                Updates = { tasks.Select(id => new TaskStatusUpdate { TaskId = id, Status = running }) },
            },
        };
    }
}

/// <summary>What all agents have seen together. Thread-safe.</summary>
internal sealed class FleetCounts
{
    /// <summary>Open sessions; tasks that have arrived, whose report is committed, and that were taken away.</summary>
    public int Sessions, Assigned, Running, Moved;

    private readonly System.Collections.Concurrent.ConcurrentDictionary<string, int> _failures = new();

    public void Failed(string reason) => _failures.AddOrUpdate(reason, 1, static (_, count) => count + 1);

    /// <summary>Returns why sessions have ended since the last call.</summary>
    public string TakeFailures()
    {
        string text = string.Join("; ", _failures.ToArray().OrderByDescending(static one => one.Value).Take(3)
            .Select(static one => FormattableString.Invariant($"{one.Value} × {one.Key}")));
        _failures.Clear();
        return text;
    }
}
