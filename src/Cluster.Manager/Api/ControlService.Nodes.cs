using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Control.Membership;
using Cluster.Control.Scheduler;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    /// <summary>Managers on busy machines are occasionally unresponsive for a moment.</summary>
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(5), QuorumPause = TimeSpan.FromMilliseconds(100);

    /// <summary>Adds what only the leader knows about managers. Set before the first call.</summary>
    public Func<IEnumerable<Node>, CancellationToken, Task> MarkUnreachableAsync { private get; set; } =
        static (_, _) => Task.CompletedTask;

    public override async Task<GetNodeResponse> GetNode(GetNodeRequest request, ServerCallContext context)
    {
        Node node = await ReadAsync(context, view => ToProto(Lookup.Node(view, request.Node, self).OrThrow()));
        await MarkUnreachableAsync([node], context.CancellationToken);
        return new GetNodeResponse { Node = node };
    }

    public override async Task<ListNodesResponse> ListNodes(ListNodesRequest request, ServerCallContext context)
    {
        ListPage<NodeRecord, Node> page = await ReadAsync(context, view =>
        {
            NodeId after = new(ReadOptionalId(request.AfterNodeId, "after_node_id"));
            return ListPage.Of(view.Nodes.SkipWhile(node => node.Id.CompareTo(after) <= 0 && !after.IsNone), request.Limit, MaxListedNodes, ToProto);
        });
        await MarkUnreachableAsync(page.Items, context.CancellationToken);
        return new ListNodesResponse { Nodes = { page.Items }, NextAfterNodeId = page.HasMore ? page.Items[^1].Id : "" };
    }

    public override Task<UpdateNodeResponse> UpdateNode(UpdateNodeRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Spec is null) throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        NodeId id = new(ReadId(request.NodeId, "node_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        Model.Specs.NodeSpec spec = request.Spec.ToModel();
        if (spec.Role == Model.States.NodeRole.Worker) await CheckQuorumWithoutAsync(id, context.CancellationToken);
        Caller caller = authorizer.CallerOf(context);
        StoreSnapshot before = control.Committed.Current;
        NodeRecord node = (await control.SubmitAsync(
            caller.Actor,
            requestId,
            NodeCommands.UpdateRequest,
            tx => CheckPromotion(tx, id, spec, caller) is { } error ? error : NodeCommands.Update(tx, id, request.Version, spec),
            context.CancellationToken)).OrThrow();
        return new UpdateNodeResponse { Node = ToProto(node), Warnings = { PlacementForecast.OfNodeChange(before, node) } };
    });

    public override Task<RemoveNodeResponse> RemoveNode(RemoveNodeRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        NodeId id = new(ReadId(request.NodeId, "node_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        (await control.SubmitAsync(
            ActorOf(context), requestId, NodeCommands.RemoveRequest, tx => NodeCommands.Remove(tx, id, request.Force), context.CancellationToken))
            .OrThrow();
        return new RemoveNodeResponse();
    });

    /// <summary>Promotion needs an administrator, because a manager holds all keys of the cluster.</summary>
    private static ClusterError? CheckPromotion(WorkingTransaction transaction, NodeId id, Model.Specs.NodeSpec spec, Caller caller)
    {
        if (caller.IsAdministrator || spec.Role == Model.States.NodeRole.Worker) return null;
        return transaction.GetNode(id) is { Spec.Role: Model.States.NodeRole.Worker }
            ? new ClusterError(
                ErrorKind.PermissionDenied,
                $"user {caller.User} is not an administrator: only administrators can promote a node, because managers get the cluster's keys")
            : null;
    }

    /// <summary>
    /// Checks that the group keeps its quorum without this manager. Only Raft knows which members are active.
    /// </summary>
    private async System.Threading.Tasks.Task CheckQuorumWithoutAsync(NodeId id, CancellationToken ct)
    {
        if (control.Committed.Current.GetNode(id) is not { Spec.Role: Model.States.NodeRole.Manager, Manager: { } manager } node) return;
        long start = timeProvider.GetTimestamp();
        while (!await MayGoAsync(manager.RaftMemberId, ct))
        {
            // Only the leader knows which members are active.
            if (!control.IsLeading) throw new LeadershipLostException(OutcomeIsUnknown: false);
            if (timeProvider.GetElapsedTime(start) > QuorumTimeout)
            {
                throw Replies.Refused(
                    ErrorKind.FailedPrecondition,
                    $"without node {node.Name} too few of the managers would be reachable for a quorum: bring one of the others back first");
            }

            await System.Threading.Tasks.Task.Delay(QuorumPause, timeProvider, ct);
        }
    }

    private async Task<bool> MayGoAsync(ulong memberId, CancellationToken ct)
    {
        IReadOnlyList<MembershipEntry> members = MembershipLoop.MembersOf(await raft.DescribeAsync(ct));
        bool isAlone = members.Count(member => member.IsVoter) == 1;
        return isAlone || members.All(member => member.Id != memberId) || MembershipPlan.MayRemove(memberId, members);
    }

    private Node ToProto(NodeRecord record)
    {
        Node node = record.ToProto();
        node.Leader = record.Manager is { } manager && manager.RaftMemberId == control.Leadership.Current.Leader.Value;
        return node;
    }
}
