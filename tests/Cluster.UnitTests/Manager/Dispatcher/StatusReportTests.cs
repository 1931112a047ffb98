using System.Security.Cryptography;
using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Grpc.Core;
using Xunit;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Manager.Dispatcher;

/// <summary>What a running manager does with the statuses of an agent that has twenty tasks.</summary>
public sealed class StatusReportTests : IAsyncLifetime
{
    private const int Replicas = 20;

    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly CancellationTokenSource _giveUp = new(TimeSpan.FromMinutes(5), TimeProvider.System);
    private readonly TaskCompletionSource _isBusy = new(TaskCreationOptions.RunContinuationsAsynchronously), _goesOn = new();
    private readonly List<string> _tasks = [];
    private RunningManager _manager = null!;
    private RpcChannel _admin = null!, _worker = null!;
    private AsyncDuplexStreamingCall<AgentMessage, ManagerMessage> _session = null!;

    private ControlClient Control => new(_admin);

    public async Task InitializeAsync()
    {
        _manager = await RunningManager.StartAsync(lockChanged: keys =>
        {
            // The event loop stands still here, as it seems to under load.
            if (!keys.UnlockKey.IsDefaultOrEmpty && _isBusy.TrySetResult()) _goesOn.Task.Wait();
        });
        (_admin, _worker) = (_manager.Connect(_manager.ManagerCertificate), _manager.Connect(await _manager.JoinWorkerAsync(_key)));
        _session = new V1.Dispatcher.DispatcherClient(_worker).Session(cancellationToken: _giveUp.Token);
        await _session.RequestStream.WriteAsync(new AgentMessage { Hello = new Hello { Description = new NodeDescription() } });
        ServiceSpec spec = new() { Name = "web", Replicas = Replicas, Container = new() { Image = "web" } };
        await Control.CreateServiceAsync(new CreateServiceRequest { RequestId = Base36.Format(1), Spec = spec });
        while (_tasks.Count < Replicas)
            _tasks.AddRange((await NextAsync()).Assignments?.Put.Where(item => item.Kind == AssignmentKind.Task).Select(item => item.Id) ?? []);
    }

    public async Task DisposeAsync()
    {
        _goesOn.TrySetResult();
        foreach (IDisposable part in (IDisposable[])[_session, _worker, _admin, _key, _giveUp]) part.Dispose();
        await _manager.DisposeAsync();
    }

    /// <summary>A leader that was slow for three heartbeats took its nodes for lost, and got the work of replacing their tasks on top.</summary>
    [Fact]
    public async Task Heartbeats_are_answered_while_reports_wait_for_a_busy_leader()
    {
        ClusterInfo cluster = (await Control.GetClusterAsync(new GetClusterRequest())).Cluster;
        cluster.Spec.Autolock = true;
        using var locking = Control.UpdateClusterAsync(new() { RequestId = Base36.Format(2), Version = cluster.Meta.Version, Spec = cluster.Spec });
        await _isBusy.Task.WaitAsync(_giveUp.Token);

        ulong sequence = 0;
        foreach (string task in _tasks)
            await _session.RequestStream.WriteAsync(new AgentMessage { Statuses = new() { Sequence = ++sequence, Updates = { Running(task) } } });
        await _session.RequestStream.WriteAsync(new AgentMessage { Volumes = new() });
        await _session.RequestStream.WriteAsync(new AgentMessage { Heartbeat = new() });
        Assert.NotNull((await NextAsync()).HeartbeatAck);

        _goesOn.SetResult();
        List<ulong> acknowledged = [];
        while ((await NextAsync()).StatusAck is { } ack) acknowledged.Add(ack.Sequence);
        Assert.Equal((true, sequence), (acknowledged.Count <= 2, acknowledged[^1]));
        Assert.All(await TasksAsync(), static task => Assert.Equal(TaskState.Running, task.Status.State));
    }

    [Fact]
    public async Task A_report_that_is_refused_ends_the_session_with_the_reason()
    {
        await _session.RequestStream.WriteAsync(new AgentMessage { Statuses = new() { Sequence = 1, Updates = { Running("no id") } } });
        RpcException error = await Assert.ThrowsAsync<RpcException>(NextAsync);
        Assert.Contains("'no id' is not a task id", error.Status.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(Replicas)]
    public async Task Reports_in_one_call_count_only_for_the_tasks_of_their_own_nodes(int reports)
    {
        string node = (await TasksAsync())[0].NodeId, other = _manager.Node.Id.ToString();
        UpdateStatusesOfNodesRequest request = new();
        foreach (string task in _tasks.Take(reports))
            request.Nodes.Add(new UpdateTaskStatusesRequest { NodeId = task == _tasks[1] ? other : node, Updates = { Running(task) } });
        await new Managers.ManagersClient(_admin).UpdateStatusesOfNodesAsync(request);
        Assert.Equal(
            _tasks.Take(reports).Except([_tasks[1]]).Order(),
            (await TasksAsync()).Where(static task => task.Status.State == TaskState.Running).Select(static task => task.Id).Order());
    }

    private static TaskStatusUpdate Running(string task) => new() { TaskId = task, Status = new() { State = TaskState.Running } };

    private async Task<IList<V1.Task>> TasksAsync() => (await Control.ListTasksAsync(new ListTasksRequest())).Tasks;

    private async Task<ManagerMessage> NextAsync()
    {
        // The leader asks each node for its metrics every few seconds.
        do Assert.True(await _session.ResponseStream.MoveNext(CancellationToken.None));
        while (_session.ResponseStream.Current.ExecRequest is not null);
        return _session.ResponseStream.Current;
    }
}
