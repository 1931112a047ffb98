using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Cluster.UnitTests.Node.Lifecycle;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using AgentMessage = Cluster.Agent.Session.AgentMessage;
using ExecInput = Cluster.Api.V1.ExecInput;
using ManagerMessage = Cluster.Agent.Session.ManagerMessage;
using NodeDescription = Cluster.Model.Objects.NodeDescription;
using Task = System.Threading.Tasks.Task;
using TaskState = Cluster.Model.States.TaskState;
using TaskStatus = Cluster.Model.Objects.TaskStatus;
using TaskStatusUpdate = Cluster.Agent.Session.TaskStatusUpdate;
using UserRole = Cluster.Api.V1.UserRole;

namespace Cluster.UnitTests.Manager;

/// <summary>A person, two managers and an agent over real TLS: the person asks the one, the agent has its session with the other.</summary>
public sealed class ExecTests : IAsyncLifetime
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromMinutes(2));
    private RunningManager _leader = null!, _follower = null!;
    private X509Certificate2 _certificate = null!;
    private IDispatcherSession _session = null!;
    private TaskStatus _status = new() { State = TaskState.Running };
    private RpcChannel _person = null!;

    private CancellationToken Ct => _patience.Token;

    public async Task InitializeAsync()
    {
        _leader = await RunningManager.StartAsync();
        _follower = await _leader.AddAsync();
        _certificate = await _leader.JoinWorkerAsync(_key);
        await _follower.WaitUntilKnownAsync(_certificate);
        DispatcherClient agent = new(new DispatcherClientOptions
        {
            NodeId = CertificateIdentity.TryRead(_certificate)!.NodeId,
            Managers = [_follower.Address.ToString()],
            OpenChannel = _ => _follower.Connect(_certificate),
            TimeProvider = TimeProvider.System,
            Random = new Random(1),
            Logger = NullLogger.Instance,
        });
        NodeDescription description = new() { Hostname = "w1", EngineVersion = "1", Resources = new(4_000_000_000, 8L << 30) };
        _session = await agent.OpenAsync(new SessionHello(description, 0, 0, 0), Ct);
        _person = _leader.Connect(await _leader.IssueUserAsync("ann", UserRole.Operator));
    }

    public async Task DisposeAsync()
    {
        await _person.DisposeAsync();
        if (_session is not null) await _session.DisposeAsync();
        await _follower.DisposeAsync();
        await _leader.DisposeAsync();
        _patience.Dispose();
        _key.Dispose();
    }

    [Fact]
    public async Task Brings_a_person_and_a_command_on_another_managers_node_together()
    {
        await _leader.CreateServiceAsync("web", NodeDaemon.NextRequest(), replicas: 1);
        Task agent = ObeyAsync(async (client, request) =>
        {
            string typed = "";
            await foreach (Cluster.Agent.Runtime.ExecInput input in client.ReadAsync(Ct))
            {
                if (input is not Cluster.Agent.Runtime.ExecInput.Typed { Data: var data }) break;
                typed += System.Text.Encoding.UTF8.GetString(data.Span);
            }

            byte[] answer = System.Text.Encoding.UTF8.GetBytes($"{string.Join(' ', request.Plan.Command)}: {typed}");
            await client.WriteAsync(ContainerStream.Stdout, answer, Ct);
            return 7;
        });

        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = await BeginAsync("web.1", "cat", "-");
        await call.RequestStream.WriteAsync(new ExecInput { Data = ByteString.CopyFromUtf8("hello") }, Ct);
        await call.RequestStream.WriteAsync(new ExecInput { End = true }, Ct);
        string printed = "";
        while (await call.ResponseStream.MoveNext(Ct) && !call.ResponseStream.Current.HasExitCode)
            printed += call.ResponseStream.Current.Stdout.ToStringUtf8();
        Assert.Equal(("cat -: hello", 7), (printed, call.ResponseStream.Current.ExitCode));
        await agent;

        await using RpcChannel root = _leader.Connect(_leader.ManagerCertificate);
        Cluster.Api.V1.Audit.AuditClient trail = new(root);
        Cluster.Api.V1.ListAuditEventsRequest ofAnn = new() { Users = { "ann" } };
        await NodeDaemon.UntilAsync(async () => (await trail.ListAuditEventsAsync(ofAnn)).Events.Count > 0);
        Cluster.Api.V1.AuditEvent entry = Assert.Single((await trail.ListAuditEventsAsync(ofAnn)).Events);
        Assert.Matches(@"^exec task web\.1\.\w+ on \S+: cat -$", $"{entry.Action} {entry.Target}: {entry.Detail}");
    }

    /// <summary>That is when somebody wants to see why it is not healthy yet.</summary>
    [Fact]
    public async Task Runs_a_command_in_a_task_that_is_still_starting()
    {
        _status = new TaskStatus { State = TaskState.Starting, Pid = 7 };
        await _leader.CreateServiceAsync("web", NodeDaemon.NextRequest(), replicas: 1);
        Task agent = ObeyAsync((_, _) => Task.FromResult(3));
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = await BeginAsync("web.1", "ls");
        while (await call.ResponseStream.MoveNext(Ct) && !call.ResponseStream.Current.HasExitCode) { }
        Assert.Equal(3, call.ResponseStream.Current.ExitCode);
        await agent;
    }

    [Fact]
    public async Task Ends_a_command_whose_person_has_gone()
    {
        await _leader.CreateServiceAsync("web", NodeDaemon.NextRequest(), replicas: 1);
        TaskCompletionSource running = new();
        Task agent = ObeyAsync(async (client, asked) =>
        {
            await client.WriteAsync(ContainerStream.Stdout, new byte[] { 1 }, Ct);
            Assert.Equal(["sleep"], asked.Plan.Command);
            running.SetResult();
            await foreach (Cluster.Agent.Runtime.ExecInput _ in client.ReadAsync(Ct)) { }
            return 0;
        });
        using (AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = await BeginAsync("web.1", "sleep"))
        {
            await call.ResponseStream.MoveNext(Ct);
            await running.Task;
        }

        await agent; // its call has ended
        await foreach (ManagerMessage message in _session.ReadAsync(Ct))
        {
            if (message is ManagerMessage.ExecClose) break;
        }
    }

    [Fact]
    public async Task Says_where_no_command_can_be_run()
    {
        await _leader.CreateServiceAsync("web", NodeDaemon.NextRequest(), replicas: 1);
        Assert.Contains("no such task: nobody", (await RefusalAsync("nobody", "sh")).Detail, StringComparison.Ordinal);
        Assert.Matches("^task web.1 is not running, it is [a-z]+: 'cluster explain web' shows why$", (await RefusalAsync("web.1", "sh")).Detail);
        Assert.Contains("command: none is given", (await RefusalAsync("web.1")).Detail, StringComparison.Ordinal);
        await using RpcChannel reader = _leader.Connect(await _leader.IssueUserAsync("bob", UserRole.Reader));
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = new Exec.ExecClient(reader).Run(cancellationToken: Ct);
        Assert.Equal(StatusCode.PermissionDenied, (await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(Ct))).StatusCode);
    }

    /// <summary>First the agent is asked and goes without an answer; then there is nobody to ask.</summary>
    [Fact]
    public async Task Says_whose_logs_are_missing()
    {
        await _leader.CreateServiceAsync("web", NodeDaemon.NextRequest(), replicas: 1);
        Task agent = ObeyAsync((_, _) => Task.FromResult(0));
        Cluster.Api.V1.Task task = await RunningAsync("web.1");
        Task<string[]> asked = NotesAsync(task.ServiceId);
        await agent;
        await _session.DisposeAsync();
        _session = null!;
        GetNodeRequest get = new() { Node = task.NodeId };
        string node = (await new Cluster.Api.V1.Control.ControlClient(_person).GetNodeAsync(get, cancellationToken: Ct)).Node.Spec.Name;
        Assert.Equal([$"node {node} disconnected while sending its logs"], await asked);
        Assert.Equal([$"node {node} is not connected: the logs of 1 of its tasks are missing"], await NotesAsync(task.ServiceId));
    }

    private async Task<string[]> NotesAsync(string service)
    {
        using AsyncServerStreamingCall<LogBatch> call =
            new Logs.LogsClient(_person).SubscribeLogs(new SubscribeLogsRequest { ServiceId = service }, cancellationToken: Ct);
        List<string> notes = [];
        while (await call.ResponseStream.MoveNext(Ct)) notes.AddRange(call.ResponseStream.Current.Notes);
        return [.. notes];
    }

    private async Task<Status> RefusalAsync(string task, params string[] command)
    {
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = new Exec.ExecClient(_person).Run(cancellationToken: Ct);
        await call.RequestStream.WriteAsync(new ExecInput { Start = new ExecStart { TaskId = task, Command = { command } } }, Ct);
        return (await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(Ct))).Status;
    }

    /// <summary>As soon as the task is as its agent says.</summary>
    [Fact]
    public async Task Passes_on_no_request_that_only_managers_may_make()
    {
        await _leader.CreateServiceAsync("web", NodeDaemon.NextRequest(), replicas: 1);
        Task agent = ObeyAsync(static (_, _) => Task.FromResult(7));
        await RunningAsync("web.1");
        ExecStart start = new()
        {
            TaskId = "web.1", Command = { "true" }, CsiCall = new(), ReadImage = new(), ReadUsage = true,
            ReadProxy = true, VolumeRequest = ByteString.CopyFromUtf8("any"),
        };
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> call =
            new Exec.ExecClient(_person).Run(cancellationToken: Ct);
        await call.RequestStream.WriteAsync(new ExecInput { Start = start }, Ct);
        await agent;
        Assert.Equal(7, (await call.ResponseStream.ReadAllAsync(Ct).FirstAsync(one => one.HasExitCode, Ct)).ExitCode);
    }

    private async Task<AsyncDuplexStreamingCall<ExecInput, ExecOutput>> BeginAsync(string task, params string[] command)
    {
        await RunningAsync(task);
        AsyncDuplexStreamingCall<ExecInput, ExecOutput> call = new Exec.ExecClient(_person).Run(cancellationToken: Ct);
        await call.RequestStream.WriteAsync(
            new ExecInput { Start = new ExecStart { TaskId = task, Command = { command }, Interactive = true } }, Ct);
        return call;
    }

    private async Task<Cluster.Api.V1.Task> RunningAsync(string name)
    {
        Cluster.Api.V1.Control.ControlClient control = new(_person);
        GetTaskRequest get = new() { Task = name };
        while (true)
        {
            Cluster.Api.V1.Task task = (await control.GetTaskAsync(get, cancellationToken: Ct)).Task;
            if (task.Status.State.ToString() == _status.State.ToString()) return task;
            await Task.Delay(20, Ct);
        }
    }

    /// <summary>An agent whose tasks run at once, until it has served a command, or is asked for logs.</summary>
    private async Task ObeyAsync(Func<IExecClient, ManagerMessage.ExecRequest, Task<int>> run)
    {
        ulong sequence = 0;
        await foreach (ManagerMessage message in _session.ReadAsync(Ct))
        {
            Assert.IsNotType<ManagerMessage.CsiRequest>(message);
            if (message is ManagerMessage.Assignments assignments)
            {
                TaskId[] tasks =
                [
                    .. assignments.Put.Where(item => item.Key.Kind == Cluster.Model.States.AssignmentKind.Task)
                        .Select(item => new TaskId(item.Key.Id)),
                ];
                if (tasks.Length == 0) continue;
                await _session.SendAsync(new AgentMessage.Statuses(++sequence, [.. tasks.Select(task => new TaskStatusUpdate(task, _status))]), Ct);
            }
            else if (message is ManagerMessage.LogRequest)
            {
                return;
            }
            else if (message is ManagerMessage.ExecRequest request)
            {
                await _session.ServeExecAsync(request.ExecId, (client, _) => run(client, request), Ct);
                return;
            }
        }
    }
}
