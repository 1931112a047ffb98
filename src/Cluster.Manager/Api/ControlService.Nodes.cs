using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Commands;
using Cluster.Control.Members;
using Cluster.Manager.Hosting;
using Cluster.Manager.Members;
using Cluster.Manager.Security;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Services;

internal sealed partial class ControlService
{
    /// <summary>Managers on busy machines fall silent now and then.</summary>
    private static readonly TimeSpan QuorumPatience = TimeSpan.FromSeconds(5), QuorumPause = TimeSpan.FromMilliseconds(100);

    public override Task<GetNodeResponse> GetNode(GetNodeRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new GetNodeResponse { Node = ToProto(Lookup.Node(view, request.Node, self).OrThrow()) });

    public override Task<ListNodesResponse> ListNodes(ListNodesRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        NodeId after = new(ReadOptionalId(request.AfterNodeId, "after_node_id"));
        ListPage<NodeRecord, Node> page = ListPage.Of(
            view.Nodes.SkipWhile(node => node.Id.CompareTo(after) <= 0 && !after.IsNone), request.Limit, MaxListedNodes, ToProto);
        return new ListNodesResponse { Nodes = { page.Items }, NextAfterNodeId = page.HasMore ? page.Items[^1].Id : "" };
    });

    public override Task<UpdateNodeResponse> UpdateNode(UpdateNodeRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Spec is null) throw Replies.Refused(RefusalKind.Invalid, "spec: missing");
        NodeId id = new(ReadId(request.NodeId, "node_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        Model.Specs.NodeSpec spec = request.Spec.ToModel();
        if (spec.Role == Model.States.NodeRole.Worker) await CheckQuorumWithoutAsync(id, context.CancellationToken);
        Caller caller = authorizer.CallerOf(context);
        NodeRecord node = (await control.SubmitAsync(
            caller.Actor,
            requestId,
            NodeCommands.UpdateRequest,
            tx => CheckPromotion(tx, id, spec, caller) is { } refusal ? refusal : NodeCommands.Update(tx, id, request.Version, spec),
            context.CancellationToken)).OrThrow();
        return new UpdateNodeResponse { Node = ToProto(node) };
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

    /// <summary>A manager holds all keys of the cluster.</summary>
    private static Refusal? CheckPromotion(WorkingTransaction transaction, NodeId id, Model.Specs.NodeSpec spec, Caller caller)
    {
        if (caller.IsAdministrator || spec.Role == Model.States.NodeRole.Worker) return null;
        return transaction.GetNode(id) is { Spec.Role: Model.States.NodeRole.Worker }
            ? new Refusal(
                RefusalKind.PermissionDenied,
                $"user {caller.User} is no administrator, and a node that becomes a manager gets the cluster's keys: it takes an administrator")
            : null;
    }

    /// <summary>A manager that goes must leave a group that can still decide; what its members are doing only Raft knows.</summary>
    private async System.Threading.Tasks.Task CheckQuorumWithoutAsync(NodeId id, CancellationToken ct)
    {
        if (control.Committed.Current.GetNode(id) is not { Spec.Role: Model.States.NodeRole.Manager, Manager: { } manager }) return;
        long start = timeProvider.GetTimestamp();
        while (!await MayGoAsync(manager.RaftMemberId, ct))
        {
            // Only a leader knows who is there.
            if (!control.IsLeading) throw new LeadershipLostException(OutcomeIsUnknown: false);
            if (timeProvider.GetElapsedTime(start) > QuorumPatience)
            {
                throw Replies.Refused(
                    RefusalKind.FailedPrecondition,
                    $"without node {id} too few of the managers would be reachable for a quorum: bring one of the others back first");
            }

            await System.Threading.Tasks.Task.Delay(QuorumPause, timeProvider, ct);
        }
    }

    private async Task<bool> MayGoAsync(ulong memberId, CancellationToken ct)
    {
        IReadOnlyList<QuorumMember> members = QuorumTurn.MembersOf(await raft.DescribeAsync(ct));
        bool isAlone = members.Count(member => member.IsVoter) == 1;
        return isAlone || members.All(member => member.Id != memberId) || QuorumPlan.MayRemove(memberId, members);
    }

    private Node ToProto(NodeRecord record)
    {
        Node node = record.ToProto();
        node.Leader = record.Manager is { } manager && manager.RaftMemberId == control.Leadership.Current.Leader.Value;
        return node;
    }
}
