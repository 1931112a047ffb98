using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Google.Protobuf;
using AgentMessage = Cluster.Api.V1.AgentMessage;
using ManagerMessage = Cluster.Api.V1.ManagerMessage;
using Task = System.Threading.Tasks.Task;
using TaskStatusUpdate = Cluster.Api.V1.TaskStatusUpdate;

namespace Cluster.Benchmarks.Fleet;

/// <summary>
/// An agent without containers. It has its own certificate and connection, sends heartbeats, chooses managers as a real
/// agent does, and reports the states that <paramref name="tasks"/> gives its tasks.
/// </summary>
internal sealed class FleetAgent(int number, FleetCounts counts, IFleetTasks tasks)
{
    private const int MostUpdates = 1000;

    /// <summary>
    /// Real agents have a processor each. These share one, and would all time out if they began their handshakes at once.
    /// </summary>
    private static readonly SemaphoreSlim Connecting = new(32);

    /// <summary>After a timeout the leader may already count a node's silence, so its agent must not queue behind thousands of others.</summary>
    private static readonly SemaphoreSlim Retrying = new(32);

    private readonly Dictionary<(AssignmentKind Kind, UInt128 Id), UInt128> _held = [];
    private readonly List<(string Task, TaskState State)> _unreported = [];
    private readonly Lock _reporting = new();
    private readonly Hello _hello = new()
    {
        Description = new NodeDescription
        {
            Hostname = FormattableString.Invariant($"fleet{number}"), Os = "linux", Architecture = "amd64",
            Resources = new Resources { NanoCpus = 16_000_000_000, MemoryBytes = 64L << 30 },
        },
    };

    private SslStreamCertificateContext? _certificate;
    private volatile SessionCall? _call;
    private TimeSpan _period, _beatAt = TimeSpan.MaxValue, _giveUpAt = TimeSpan.MaxValue;

    /// <summary>The first so many of <see cref="_unreported"/> are sent and not yet acknowledged. Null without a session.</summary>
    private int? _sent;
    private ulong _sequence;

    /// <summary>Whether a manager has timed out since the last welcome.</summary>
    private bool _hasTimedOut;

    public int Number => number;

    /// <summary>The address for overlay traffic. By default, all agents have that of their process.</summary>
    public string DataPathAddress
    {
        init => _hello.Description.DataPathAddress = value;
    }

    public static TimeSpan Now => TimeProvider.System.GetElapsedTime(0);

    /// <summary>The benchmark has made the managers itself, so it spares the processors the check of their chain.</summary>
    public static RpcChannel Connect(string manager) => new(new()
    {
        Address = RpcAddress.Parse(manager),
        Tls = new RpcClientTls { ValidateServer = static (_, _, _, _) => true },
    });

    public async Task JoinAsync(RpcChannel manager, string token, CancellationToken ct)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        byte[] csr = new CertificateRequest("", key, HashAlgorithmName.SHA256).CreateSigningRequest();
        IssueNodeCertificateResponse issued = await AgentFleet.RepeatAsync(
            () => new CertificateAuthority.CertificateAuthorityClient(manager).IssueNodeCertificateAsync(
                new() { CsrDer = ByteString.CopyFrom(csr), Token = token, Description = _hello.Description },
                cancellationToken: ct),
            ct);
        using X509Certificate2 own = X509CertificateLoader.LoadCertificate(issued.CertificateChainDer[0].Span);
        _certificate = SslStreamCertificateContext.Create(
            own.CopyWithPrivateKey(key), [], offline: true, SslCertificateTrust.CreateForX509Collection([]));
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
            catch (Exception e) when (e is IOException or SocketException or AuthenticationException or ObjectDisposedException)
            {
                bool isTimeout = Now >= _giveUpAt;
                _hasTimedOut |= isTimeout;
                counts.Failed(isTimeout ? "no answer" : e.GetBaseException().Message);
            }

            await Task.Delay(remotes.Ended(TimeProvider.System.GetElapsedTime(began)), TimeProvider.System, ct);
        }
    }

    /// <summary>Sends a heartbeat that is due, and leaves a silent manager. A timer for each agent would cost more than its messages.</summary>
    public void Tick(TimeSpan now)
    {
        if (now >= _giveUpAt) _call?.Dispose();
        if (now < _beatAt) return;
        (_beatAt, _giveUpAt) = (now + _period, now + Model.Time.Heartbeats.AnswerTimeoutFor(_period));
        _call?.Send(new AgentMessage { Heartbeat = new() { WallClockTicks = TimeProvider.System.GetUtcNow().UtcTicks } });
    }

    /// <summary>Queues a status for the next <see cref="SendReports"/>.</summary>
    public void Report(string task, TaskState state)
    {
        lock (_reporting) _unreported.Add((task, state));
    }

    /// <summary>Sends the queued statuses, unless earlier ones still wait for their acknowledgement.</summary>
    public void SendReports()
    {
        lock (_reporting)
        {
            if (_sent != 0 || _unreported.Count == 0) return;
            _sent = Math.Min(_unreported.Count, MostUpdates);
            _call!.Send(Statuses(++_sequence, _unreported[.._sent.Value]));
        }
    }

    private void Acknowledge()
    {
        lock (_reporting)
        {
            Interlocked.Add(ref counts.Running, _unreported.Take(_sent!.Value).Count(static report => report.State == TaskState.Running));
            _unreported.RemoveRange(0, _sent.Value);
            _sent = 0;
        }
    }

    private async Task ServeAsync(string manager, CancellationToken ct)
    {
        SemaphoreSlim turns = _hasTimedOut ? Retrying : Connecting;
        await turns.WaitAsync(ct);
        _giveUpAt = Now + ManagerRemotes.WelcomeTimeout;
        using SessionCall call = _call = new();
        try
        {
            await call.OpenAsync(manager, _certificate!);
            call.Send(new AgentMessage { Hello = _hello });
            _period = TimeSpan.FromTicks((await call.ReceiveAsync()).Welcome.HeartbeatPeriodTicks);
        }
        finally
        {
            turns.Release();
        }

        _hasTimedOut = false;
        _beatAt = Now + _period;
        Interlocked.Increment(ref counts.Sessions);
        lock (_reporting) _sent = 0;
        try
        {
            while (true)
            {
                _giveUpAt = TimeSpan.MaxValue;
                ManagerMessage message = await call.ReceiveAsync();
                if (message.Assignments is { } assignments) Take(assignments);
                if (message.InventoryRequest is not null) call.Send(Inventory());
                if (message.StatusAck is not null) Acknowledge();
                SendReports();
            }
        }
        finally
        {
            _beatAt = TimeSpan.MaxValue;
            lock (_reporting) _sent = null;
            Interlocked.Decrement(ref counts.Sessions);
        }
    }

    private void Take(Assignments change)
    {
        foreach (AssignmentItem item in change.Removed)
        {
            if (_held.Remove(KeyOf(item)) && item.Kind == AssignmentKind.Task) Interlocked.Increment(ref counts.Moved);
        }

        foreach (AssignmentItem item in change.Put)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_held, KeyOf(item), out bool isKnown) = AssignmentCodec.DigestToModel(item.Digest);
            if (!isKnown && item.Kind == AssignmentKind.Task) Interlocked.Increment(ref counts.Assigned);
            tasks.Take(this, item, isKnown);
        }

        if (!change.More)
            (_hello.Incarnation, _hello.Version, _hello.Digest) = (change.Incarnation, change.Version, change.Digest);
    }

    private static (AssignmentKind, UInt128) KeyOf(AssignmentItem item) =>
        (item.Kind, Base36.TryParse(item.Id, out UInt128 id) ? id : throw new IOException($"'{item.Id}' is no id"));

    private AgentMessage Inventory() => new()
    {
        Inventory = new()
        {
            Items =
            {
                from item in _held
                let digest = AssignmentCodec.DigestToProto(item.Value)
                select new AssignmentItem { Kind = item.Key.Kind, Id = Base36.Format(item.Key.Id), Digest = digest },
            },
        },
    };

    private AgentMessage Statuses(ulong sequence, List<(string Task, TaskState State)> reports) => new()
    {
        Statuses = new()
        {
            Sequence = sequence,
            Updates =
            {
                from report in reports
                let status = new Api.V1.TaskStatus { State = report.State, Message = "started", Pid = 1000 + number }
                select new TaskStatusUpdate { TaskId = report.Task, Status = status },
            },
        },
    };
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
