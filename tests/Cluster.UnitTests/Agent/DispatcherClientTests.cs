using System.Collections.Concurrent;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.Rpc;
using Cluster.Rpc.Server;
using Cluster.Testing.Agent;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using AgentMessage = Cluster.Api.V1.AgentMessage;
using AssignmentItem = Cluster.Control.Dispatcher.Assignments.AssignmentItem;
using ManagerMessage = Cluster.Api.V1.ManagerMessage;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Agent;

/// <summary>The production client against a manager that a test plays, over real RPC on a unix socket.</summary>
public sealed class DispatcherClientTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("agent-rpc-").FullName;
    private readonly CancellationTokenSource _giveUp = new(TimeSpan.FromMinutes(2), TimeProvider.System);
    private readonly PlayedManager _manager = new();
    private RpcServer? _server;

    private CancellationToken Ct => _giveUp.Token;

    private string Address => $"unix://{_directory}/m.sock";

    public async Task InitializeAsync()
    {
        _server = new RpcServer(new RpcServerOptions
        {
            Endpoints = [RpcEndpoint.Unix(Path.Combine(_directory, "m.sock")), RpcEndpoint.PlainTcp(new(System.Net.IPAddress.Loopback, 0))],
            Services = [Dispatcher.BindService(_manager), LogRelay.BindService(_manager.Logs)],
        });
        await _server.StartAsync(Ct);
    }

    public async Task DisposeAsync()
    {
        await _server!.DisposeAsync();
        _giveUp.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Presents_itself_and_takes_what_it_is_given_to_hold()
    {
        PackedItem sent = SentAssignments.Pack(AssignmentItem.Of(AssignmentBuilder.Task(2)));
        _manager.Play = async (requests, responses, ct) =>
        {
            await requests.MoveNext(ct);
            Hello hello = requests.Current.Hello;
            await responses.WriteAsync(Welcome("s1", "unix:///other"), ct);
            await responses.WriteAsync(new ManagerMessage
            {
                Assignments = new Assignments
                {
                    Incarnation = hello.Incarnation,
                    Version = hello.Version + 1,
                    Put = { sent.ToProto() },
                    Digest = hello.Digest,
                },
            }, ct);
            await requests.MoveNext(ct);
        };
        ConcurrentQueue<ValueList<string>> lists = new();
        DispatcherClient client = Client([Address], lists.Enqueue);
        await using IDispatcherSession session = await client.OpenAsync(Presented with { Version = 41, Digest = 5 }, Ct);
        Assert.Equal(("s1", TimeSpan.FromSeconds(3)), (session.Welcome.SessionId, session.Welcome.HeartbeatPeriod));
        await foreach (Cluster.Agent.Session.ManagerMessage message in session.ReadAsync(Ct))
        {
            var assignments = Assert.IsType<Cluster.Agent.Session.ManagerMessage.Assignments>(message);
            Assert.Equal(42UL, assignments.Version);
            Assert.Equal((sent, (UInt128)5), (assignments.Put.Single(), assignments.Digest));
            break;
        }

        Assert.Equal(["unix:///other"], client.Managers);
        Assert.Single(lists);
    }

    [Fact]
    public async Task Stays_while_heartbeats_are_answered_and_leaves_a_manager_that_falls_silent()
    {
        _manager.Play = async (requests, responses, ct) =>
        {
            await requests.MoveNext(ct);
            await responses.WriteAsync(Welcome("s1"), ct);
            for (int beats = 0; await requests.MoveNext(ct); beats++)
                if (beats < 3) await responses.WriteAsync(new ManagerMessage { HeartbeatAck = new() }, ct);
        };
        HeldTime time = new(TimeSpan.FromSeconds(3));
        await using IDispatcherSession session = await Client([_server!.Addresses[1].ToString()], time: time).OpenAsync(Presented, Ct);
        await using var answers = session.ReadAsync(Ct).GetAsyncEnumerator(Ct);
        int answered = 0;
        SessionLostException lost = await Assert.ThrowsAsync<SessionLostException>(async () =>
        {
            while (true)
            {
                await session.SendAsync(Cluster.Agent.Session.AgentMessage.Heartbeat.Instance, Ct);
                if (answered < 3 && await answers.MoveNextAsync()) answered++;
                if (time.Held.TryRead(out Action? expire)) expire();
                await Task.Yield();
            }
        });
        Assert.Equal((3, "the manager did not respond within 3 s"), (answered, lost.Message));
    }

    [Fact]
    public async Task Goes_on_to_the_next_manager_when_one_is_not_there()
    {
        _manager.Play = WelcomeAndWait;
        DispatcherClient client = Client([$"unix://{_directory}/none.sock", Address]);
        await using IDispatcherSession session = await client.OpenAsync(Presented, Ct);
        Assert.Equal(Address, session.Manager);
    }

    /// <summary>The clock of a machine that has just been switched on may be wrong.</summary>
    [Theory]
    [InlineData(StatusCode.Unavailable, "behind")]
    [InlineData(StatusCode.Unauthenticated, "the certificate is not valid yet")]
    public async Task Tries_again_when_a_manager_is_busy_or_behind_or_has_a_wrong_clock(StatusCode status, string detail)
    {
        int calls = 0;
        _manager.Play = (requests, responses, ct) => Interlocked.Increment(ref calls) < 3
            ? throw new RpcException(new Status(status, detail))
            : WelcomeAndWait(requests, responses, ct);
        await using IDispatcherSession session = await Client([Address]).OpenAsync(Presented, Ct);
        Assert.True(calls >= 3); // more when the third was slow
    }

    [Fact]
    public async Task Gives_up_when_all_managers_refuse_the_certificate()
    {
        const string Reason = "node 9 was removed; to bring it back: cluster node leave";
        _manager.Play = (_, _, _) => throw new RpcException(new Status(StatusCode.PermissionDenied, Reason));
        NodeRefusedException e = await Assert.ThrowsAsync<NodeRefusedException>(() => Client([Address]).OpenAsync(Presented, Ct));
        Assert.Contains("was removed", e.Message, StringComparison.Ordinal);
        Assert.Contains("leave", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keeps_naming_a_refusal_while_other_managers_do_not_respond()
    {
        _manager.Play = (_, _, _) => throw new RpcException(new Status(StatusCode.PermissionDenied, "unknown"));
        DispatcherClient client = Client([Address, $"unix://{_directory}/gone.sock"]);
        using CancellationTokenSource enough = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        int attempts = 0;
        string? failure = null;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => client.OpenAsync(HelloAsync, enough.Token));

        Assert.StartsWith($"{Address}: it does not know this node; ", failure, StringComparison.Ordinal);

        async Task<SessionHello> HelloAsync(CancellationToken ct)
        {
            failure = client.LastFailure;
            if (++attempts > 2 && failure!.Contains("gone.sock", StringComparison.Ordinal)) await enough.CancelAsync();
            ct.ThrowIfCancellationRequested();
            return Presented;
        }
    }

    [Fact]
    public async Task Says_that_a_session_is_lost_when_its_manager_goes_or_talks_nonsense()
    {
        _manager.Play = async (requests, responses, ct) =>
        {
            await WelcomeOnly(requests, responses, ct);
            await responses.WriteAsync(
                new ManagerMessage
                {
                    Assignments = new Assignments { Removed = { new Cluster.Api.V1.AssignmentItem { Kind = AssignmentKind.Task, Id = "nonsense" } } },
                },
                ct);
        };
        await using IDispatcherSession session = await Client([Address]).OpenAsync(Presented, Ct);
        SessionLostException e = await Assert.ThrowsAsync<SessionLostException>(async () =>
        {
            await foreach (Cluster.Agent.Session.ManagerMessage _ in session.ReadAsync(Ct))
            {
            }
        });
        Assert.Contains("'nonsense' is not an id", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Carries_statuses_and_log_lines()
    {
        TaskCompletionSource<StatusBatch> batch = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _manager.Play = async (requests, responses, ct) =>
        {
            await WelcomeOnly(requests, responses, ct);
            await requests.MoveNext(ct);
            batch.SetResult(requests.Current.Statuses);
            await requests.MoveNext(ct);
        };
        await using IDispatcherSession session = await Client([Address]).OpenAsync(Presented, Ct);
        Cluster.Model.Objects.TaskStatus status = new() { State = Cluster.Model.States.TaskState.Failed, ExitCode = 3, Error = "boom" };
        await session.SendAsync(
            new Cluster.Agent.Session.AgentMessage.Statuses(1, [new Cluster.Agent.Session.TaskStatusUpdate(AssignmentBuilder.Id(1), status)]), Ct);
        Assert.Equal(status, (await batch.Task.WaitAsync(Ct)).Updates.Single().Status.ToModel());
        await session.PublishLogsAsync("sub", Lines(), Ct);
        Assert.Equal(["sub", "sub", "sub"], _manager.Logs.Publications.Select(p => p.SubscriptionId));
        Assert.Equal("line", _manager.Logs.Publications.ElementAt(1).Lines.Single().Data.ToStringUtf8());
        Assert.Equal(AssignmentBuilder.Id(1).ToString(), _manager.Logs.Publications.Last().EndOfTask);
    }

    private static async IAsyncEnumerable<TaskLogLines> Lines()
    {
        yield return new TaskLogLines(
            AssignmentBuilder.Id(1), [new ContainerLogLine(DateTimeOffset.UnixEpoch, ContainerStream.Stdout, "line"u8.ToArray())], false, null);
        await Task.Yield();
        yield return new TaskLogLines(AssignmentBuilder.Id(1), [], true, null);
    }

    private static SessionHello Presented => new(new Cluster.Model.Objects.NodeDescription { Hostname = "w1" }, 1, 1, 0);

    private static ManagerMessage Welcome(string id, params string[] managers) =>
        new()
        {
            Welcome = new Welcome { SessionId = id, HeartbeatPeriodTicks = TimeSpan.FromSeconds(3).Ticks, Incarnation = 1, Managers = { managers } },
        };

    private static async Task WelcomeOnly(
        IAsyncStreamReader<AgentMessage> requests, IServerStreamWriter<ManagerMessage> responses, CancellationToken ct)
    {
        await requests.MoveNext(ct);
        await responses.WriteAsync(Welcome("s"), ct);
    }

    private static async Task WelcomeAndWait(
        IAsyncStreamReader<AgentMessage> requests, IServerStreamWriter<ManagerMessage> responses, CancellationToken ct)
    {
        await WelcomeOnly(requests, responses, ct);
        await requests.MoveNext(ct);
    }

    private static DispatcherClient Client(
        ValueList<string> managers, Action<ValueList<string>>? changed = null, TimeProvider? time = null) => new(new DispatcherClientOptions
    {
        TimeProvider = time ?? TimeProvider.System,
        NodeId = new NodeId(9),
        Managers = managers,
        OpenChannel = address => new RpcChannel(new RpcChannelOptions { Address = RpcAddress.Parse(address) }),
        ManagersChanged = changed,
        Random = new Random(1),
        Logger = NullLogger.Instance,
    });

    private sealed class PlayedManager : Dispatcher.DispatcherBase
    {
        public Func<IAsyncStreamReader<AgentMessage>, IServerStreamWriter<ManagerMessage>, CancellationToken, Task> Play { get; set; } =
            WelcomeAndWait;

        public PlayedRelay Logs { get; } = new();

        public override Task Session(
            IAsyncStreamReader<AgentMessage> requestStream, IServerStreamWriter<ManagerMessage> responseStream, ServerCallContext context) =>
            Play(requestStream, responseStream, context.CancellationToken);
    }

    private sealed class PlayedRelay : LogRelay.LogRelayBase
    {
        public ConcurrentQueue<LogPublication> Publications { get; } = new();

        public override async Task<LogPublicationResult> Publish(IAsyncStreamReader<LogPublication> requestStream, ServerCallContext context)
        {
            while (await requestStream.MoveNext(context.CancellationToken)) Publications.Enqueue(requestStream.Current);
            return new LogPublicationResult();
        }
    }
}
