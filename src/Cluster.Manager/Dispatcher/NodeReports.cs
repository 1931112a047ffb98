using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model.States;
using Cluster.Raft;
using Cluster.Store;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Dispatcher;

/// <summary>
/// Receives, on the leader, all managers' reports about their agents, and passes them to its
/// <see cref="NodeSupervisor"/> on the event loop. A call is answered once its effect is committed.
/// </summary>
internal sealed partial class NodeReports
{
    private const int MaxNamedNodes = 16;

    private readonly ManagerEventLoop _control;
    private readonly NodeSupervisor _supervisor;
    private readonly TimeProvider _timeProvider;

    public NodeReports(
        ManagerEventLoop control, Func<IEnumerable<Model.Ids.NodeId>> listAnsweringNodes, TimeProvider timeProvider, ILogger<NodeReports> logger)
    {
        (_control, _timeProvider) = (control, timeProvider);
        _supervisor = new NodeSupervisor(control.Core.Submit, warning => LogWarning(logger, warning)) { ListAnsweringNodes = listAnsweringNodes };
    }

    public void LeadershipChanged(bool leads) => _supervisor.LeadershipChanged(leads, _control.Committed.Current, _control.Core.Now);

    public void Committed(IReadOnlyList<Change> changes) => _supervisor.Committed(changes, _control.Core.Now);

    /// <summary>Runs on the event loop.</summary>
    public void Tick() => _supervisor.Tick(_control.Committed.Current, _control.Core.Now);

    public Task<MarkNodeReadyResponse> MarkReadyAsync(MarkNodeReadyRequest request, CancellationToken ct) => Replies.Of(async () =>
    {
        SessionReport session = request.Session.ToModel();
        Model.Objects.NodeDescription description = request.Description?.ToModel() ?? new();
        (await _control.SubmitAsync($"node:{session.NodeId}", tx => _supervisor.Welcome(tx, session, description, request.Address), ct)).OrThrow();
        return new MarkNodeReadyResponse { Version = _control.Committed.Current.Version };
    });

    public Task<TakeNodeNewsResponse> UpdateNodeAsync(TakeNodeNewsRequest request, CancellationToken ct) => Replies.Of(async () =>
    {
        SessionReport session = request.Session.ToModel();
        if (request.News?.Description is not { } news) throw Replies.Refused(ErrorKind.Invalid, "news: missing");
        Model.Objects.NodeDescription description = news.ToModel();
        LeaveState departure = request.News.Departure.ToModel();
        (await _control.SubmitAsync(
            $"node:{session.NodeId}", tx => _supervisor.UpdateNode(tx, session, description, request.Address, departure), ct)).OrThrow();
        return new TakeNodeNewsResponse();
    });

    /// <summary>The reports of a few nodes become changes in the name of each. Those of many share their changes.</summary>
    public Task<UpdateTaskStatusesResponse> UpdateTaskStatusesAsync(IReadOnlyList<UpdateTaskStatusesRequest> reports, CancellationToken ct) =>
        Replies.Of(async () =>
    {
        if (reports.Count > MaxNamedNodes) await StoreStatusesAsync("nodes", reports, ct);
        else await Task.WhenAll(reports.Select(report => StoreStatusesAsync($"node:{SessionReportCodec.ReadNode(report.NodeId)}", [report], ct)));
        return new UpdateTaskStatusesResponse();
    });

    /// <summary>
    /// What this manager has heard of volumes since it began to lead. Must be used on the event loop.
    /// </summary>
    public Control.Volumes.VolumeSupervisor Volumes => _supervisor.Volumes;

    public Task<VolumeAnswer> ReportVolumesAsync(ReportVolumesRequest request, CancellationToken ct) =>
        Replies.Of(async () =>
    {
        NodeId node = SessionReportCodec.ReadNode(request.NodeId);
        VolumeReport report = request.Report ?? throw Replies.Refused(ErrorKind.Invalid, "report: missing");
        Model.Volumes.VolumeStatus[] statuses = [.. report.Statuses.Select(ManagedVolumeCodec.ToModel)];
        var advice = (await _control.SubmitAsync($"node:{node}", tx => Volumes.Take(tx, node, statuses), ct)).OrThrow();
        return new VolumeAnswer { Sequence = report.Sequence, Advice = { advice.Select(ManagedVolumeCodec.ToProto) } };
    });

    public Task<ReportLoadResponse> ReportLoadAsync(ReportLoadRequest request, CancellationToken ct) =>
        Replies.Of(async () =>
    {
        var reports =
            request.Nodes.Select(static one => (SessionReportCodec.ReadNode(one.NodeId), one.ToModel())).ToList();
        await _control.PostAsync(() => reports.ForEach(one => _control.Core.TakeLoad(one.Item1, one.Item2)), ct);
        return new ReportLoadResponse();
    });

    public Task<ReportSessionsResponse> ReportAsync(ReportSessionsRequest request, CancellationToken ct) => Replies.Of(async () =>
    {
        TimeSpan sendersSkew = WallClocks.Ahead(request.WallClockTicks, _timeProvider) ?? TimeSpan.Zero;
        SessionReport[] sessions = [.. request.Sessions.Select(session => session.ToModel(sendersSkew))];
        IReadOnlyList<NodeId> over = await _control.AskAsync(() =>
        {
            _control.TakeDisk(new MemberId(request.RaftMemberId), request.DiskObstacle);
            return _supervisor.Take(sessions, _control.Committed.Current, _control.Core.Now);
        }, ct);
        return new ReportSessionsResponse { EndedNodeIds = { over.Select(node => node.ToString()) } };
    });

    private async Task StoreStatusesAsync(string actor, IEnumerable<UpdateTaskStatusesRequest> reports, CancellationToken ct)
    {
        var updates =
            from report in reports
            let node = SessionReportCodec.ReadNode(report.NodeId)
            from update in report.Updates
            select (Node: node, Status: ReadUpdate(update));
        foreach (var part in updates.Chunk(TaskStatusUpdates.MaxBatch))
        {
            var ofNodes = part.ToLookup(static update => update.Node, static update => update.Status);
            (await _control.SubmitAsync<int>(actor, tx => ofNodes.Sum(node => TaskStatusUpdates.Apply(tx, node.Key, [.. node]).Applied), ct))
                .OrThrow();
        }
    }

    private static ReportedTaskStatus ReadUpdate(V1.TaskStatusUpdate update) =>
        TaskId.TryParse(update.TaskId, out TaskId id) && !id.IsNone && update.Status is { } status
            ? new ReportedTaskStatus(id, status.ToModel())
            : throw Replies.Refused(ErrorKind.Invalid, $"statuses: '{update.TaskId}' is not a task id, or its status is missing");

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}

/// <summary>
/// Sends a manager's reports about its agents to the leader: over the network, or directly to <see cref="NodeReports"/>
/// if this manager leads.
/// </summary>
internal sealed class NodeReportsClient(LeaderClient leader, NodeReports here, NodeId self)
{
    private readonly Metadata _headers = ForwardedCaller.ToHeaders(new Caller { NodeId = self });

    public Task<MarkNodeReadyResponse> MarkReadyAsync(MarkNodeReadyRequest request, CancellationToken ct) =>
        CallAsync(managers => managers.MarkNodeReadyAsync(request, Options(ct)), stop => here.MarkReadyAsync(request, stop), ct);

    public Task<TakeNodeNewsResponse> UpdateNodeAsync(TakeNodeNewsRequest request, CancellationToken ct) =>
        CallAsync(managers => managers.TakeNodeNewsAsync(request, Options(ct)), stop => here.UpdateNodeAsync(request, stop), ct);

    public Task UpdateTaskStatusesAsync(IEnumerable<UpdateTaskStatusesRequest> reports, CancellationToken ct) => CallAsync(
        managers => reports.ToArray() switch
        {
            [var only] => managers.UpdateTaskStatusesAsync(only, Options(ct)),
            var all => managers.UpdateStatusesOfNodesAsync(new() { Nodes = { all } }, Options(ct)),
        },
        stop => here.UpdateTaskStatusesAsync([.. reports], stop), ct);

    public Task<VolumeAnswer> ReportVolumesAsync(ReportVolumesRequest request, CancellationToken ct) =>
        CallAsync(managers => managers.ReportVolumesAsync(request, Options(ct)),
            stop => here.ReportVolumesAsync(request, stop), ct);

    public Task<ReportLoadResponse> ReportLoadAsync(ReportLoadRequest request, CancellationToken ct) => CallAsync(
        managers => managers.ReportLoadAsync(request, Options(ct)), stop => here.ReportLoadAsync(request, stop), ct);

    /// <returns>The nodes whose sessions must end.</returns>
    public async Task<IReadOnlyList<NodeId>> ReportAsync(
        IReadOnlyList<SessionReport> sessions, MemberId member, DiskSpace room, DateTimeOffset wallClock, CancellationToken ct)
    {
        ReportSessionsRequest request = new()
        {
            Sessions = { sessions.Select(SessionReportCodec.ToProto) },
            WallClockTicks = wallClock.UtcTicks,
            RaftMemberId = member.Value,
            DiskObstacle = room.Obstacle ?? "",
        };
        ReportSessionsResponse answer = await CallAsync(
            managers => managers.ReportSessionsAsync(request, Options(ct)), stop => here.ReportAsync(request, stop), ct);
        return [.. answer.EndedNodeIds.Select(SessionReportCodec.ReadNode)];
    }

    private Task<T> CallAsync<T>(
        Func<Managers.ManagersClient, AsyncUnaryCall<T>> there, Func<CancellationToken, Task<T>> whenLeading, CancellationToken ct) =>
        leader.CallAsync(invoker => there(new Managers.ManagersClient(invoker)), whenLeading, mayForward: true, ct);

    private CallOptions Options(CancellationToken ct) => new(_headers, cancellationToken: ct);
}

/// <summary>
/// Validates clock values reported by other machines. The values are untrusted, so only those in a clock's range are
/// accepted, and later sums cannot overflow.
/// </summary>
internal static class WallClocks
{
    /// <summary>Returns how far a clock is ahead of this machine's, or null if no time was reported.</summary>
    public static TimeSpan? Ahead(long ticks, TimeProvider timeProvider)
    {
        if (ticks == 0) return null;
        if (ticks < 0 || ticks > DateTime.MaxValue.Ticks) throw Replies.Refused(ErrorKind.Invalid, $"wall_clock_ticks: {ticks} is not a valid time");
        return new TimeSpan(ticks - timeProvider.GetUtcNow().UtcTicks);
    }

    /// <summary>Validates a skew that another manager has measured.</summary>
    public static TimeSpan CheckedSkew(long ticks) =>
        ticks >= -DateTime.MaxValue.Ticks && ticks <= DateTime.MaxValue.Ticks
            ? new TimeSpan(ticks)
            : throw Replies.Refused(ErrorKind.Invalid, $"clock_skew_ticks: {ticks} is not a valid clock skew");
}
