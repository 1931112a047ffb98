using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.Dispatcher;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Logs;
using Cluster.Manager.Membership;
using Cluster.Manager.NodeRelay;
using Cluster.Manager.Raft;
using Cluster.Raft;
using Grpc.Core;

namespace Cluster.Manager.Api;

/// <summary>The gRPC service for calls between managers, other than Raft's own messages.</summary>
internal sealed class ManagersService(
    ManagerEventLoop control, RaftHost raft, NodeReports reports, ManagerDescriber describer, NodeLogs logs, NodeExec exec, Authorizer authorizer)
    : Managers.ManagersBase
{
    public override Task<AnnounceResponse> Announce(AnnounceRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        Caller caller = authorizer.CallerOf(context);
        if (caller.NodeId is not { } node) throw Replies.Refused(ErrorKind.PermissionDenied, "only a manager's node announces itself");
        if (raft.CommittedMembership.IsRemoved(new MemberId(request.RaftMemberId)))
        {
            throw Replies.Refused(ErrorKind.FailedPrecondition, $"raft_member_id: {request.RaftMemberId:x} was removed from the managers' group "
                + "and is refused permanently: the node becomes another member");
        }

        Model.Objects.ManagerInfo info = new(request.RaftMemberId, request.Address, Math.Max(request.FeatureLevel, FeatureLevels.First));
        (await control.SubmitAsync(
            caller.Actor, tx => ManagerCommands.Announce(tx, node, request.Incarnation, info), context.CancellationToken)).OrThrow();
        return new AnnounceResponse();
    });

    public override Task<MarkNodeReadyResponse> MarkNodeReady(MarkNodeReadyRequest request, ServerCallContext context) =>
        reports.MarkReadyAsync(request, context.CancellationToken);

    public override Task<TakeNodeNewsResponse> TakeNodeNews(TakeNodeNewsRequest request, ServerCallContext context) =>
        reports.UpdateNodeAsync(request, context.CancellationToken);

    public override Task<UpdateTaskStatusesResponse> UpdateTaskStatuses(UpdateTaskStatusesRequest request, ServerCallContext context) =>
        reports.UpdateTaskStatusesAsync([request], context.CancellationToken);

    public override Task<UpdateTaskStatusesResponse> UpdateStatusesOfNodes(UpdateStatusesOfNodesRequest request, ServerCallContext context) =>
        reports.UpdateTaskStatusesAsync(request.Nodes, context.CancellationToken);

    public override Task<VolumeAnswer> ReportVolumes(ReportVolumesRequest request, ServerCallContext context) =>
        reports.ReportVolumesAsync(request, context.CancellationToken);

    public override Task<ReportLoadResponse> ReportLoad(ReportLoadRequest request, ServerCallContext context) =>
        reports.ReportLoadAsync(request, context.CancellationToken);

    public override Task<ReportSessionsResponse> ReportSessions(ReportSessionsRequest request, ServerCallContext context) =>
        reports.ReportAsync(request, context.CancellationToken);

    public override Task<DescribeManagerResponse> DescribeManager(DescribeManagerRequest request, ServerCallContext context) =>
        describer.DescribeAsync(context.CancellationToken);

    public override System.Threading.Tasks.Task ReadNodeLogs(
        ReadNodeLogsRequest request, IServerStreamWriter<LogBatch> responseStream, ServerCallContext context) =>
        logs.ServeAsync(request, responseStream, context.CancellationToken);

    public override System.Threading.Tasks.Task RunOnNode(
        IAsyncStreamReader<ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream, ServerCallContext context) =>
        exec.ServeAsync(requestStream, responseStream, context.CancellationToken);
}
