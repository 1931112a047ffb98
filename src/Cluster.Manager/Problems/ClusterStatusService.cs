using Cluster.Api.Codec;
using Cluster.Control.Api;
using Cluster.Control.Problems;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.States;
using Cluster.Raft;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Problems;

/// <summary>Answers with the leader's list of problems, and without a leader with what this manager knows.</summary>
internal sealed class ClusterStatusService(
    ManagerEventLoop control,
    ProblemRunner runner,
    LeaderClient leader,
    PeerTransport peers,
    ServiceCountCache counts,
    Protection.ProtectionReport protection,
    NodeId self,
    TimeProvider time
) : V1.ClusterStatus.ClusterStatusBase
{
    private const int MaxProblems = 2_000;

    /// <summary>An election takes less than this.</summary>
    private static readonly TimeSpan ElectionPatience = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan PassPatience = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan ReachabilityTimeout = TimeSpan.FromSeconds(2);

    public override Task<V1.GetStatusResponse> GetStatus(V1.GetStatusRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
        {
            V1.GetStatusResponse status = await AskLeaderAsync(request, context.CancellationToken);
            AddTotals(status, control.Committed.Current);
            return status;
        });

    public override Task<V1.GetStatusResponse> GetLeaderStatus(
        V1.GetStatusRequest request,
        ServerCallContext context
    ) => Replies.Of(() => ReadHereAsync(request, context.CancellationToken));

    public override Task<V1.ListUnprotectedResponse> ListUnprotected(
        V1.ListUnprotectedRequest request,
        ServerCallContext context
    ) => Replies.Of(() => protection.ReadAsync(context.CancellationToken));

    /// <summary>
    /// Marks the managers that the status calls unreachable although their nodes are not down. The leader is asked only
    /// while the quorum is at risk. If it does not answer in time, nothing is marked.
    /// </summary>
    public async Task MarkUnreachableAsync(IEnumerable<V1.Node> nodes, CancellationToken ct)
    {
        V1.Node[] followers =
        [
            .. nodes.Where(static node =>
                node is { Manager: not null, Leader: false, Status.State: not V1.NodeState.Down }
            ),
        ];
        IEnumerable<ProblemRecord> problems = runner.List(control.Committed.Current);
        if (followers.Length == 0 || !problems.Any(static problem => problem.Kind == ProblemKinds.QuorumAtRisk))
        {
            return;
        }

        using CancellationTokenSource timeout = new(ReachabilityTimeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            V1.GetStatusResponse status = await AskLeaderAsync(new(), either.Token);
            foreach (V1.Node node in followers)
            {
                V1.ManagerSummary? manager = status.Managers.FirstOrDefault(one => one.NodeId == node.Id);
                node.Unreachable = manager is { HasReachable: true, Reachable: false };
            }
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            // The nodes are listed with what the state says about them.
        }
    }

    private static V1.GetStatusResponse Describe(IEnumerable<ProblemRecord> problems, IEnumerable<string> unknowns)
    {
        ProblemRecord[] sorted =
        [
            .. problems
                .OrderBy(static problem => (problem.IsExpected, problem.CausedBy.Length > 0))
                .ThenByDescending(static problem => problem.Severity)
                .ThenBy(static problem => problem.Subject.Name, StringComparer.Ordinal),
        ];
        return new()
        {
            Problems = { sorted.Take(MaxProblems).Select(ProblemCodec.ToProto) },
            Omitted = Math.Max(0, sorted.Length - MaxProblems),
            Unknowns = { unknowns },
        };
    }

    private async Task<V1.GetStatusResponse> AskLeaderAsync(V1.GetStatusRequest request, CancellationToken ct)
    {
        try
        {
            using CancellationTokenSource timeout = new(ElectionPatience, time);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
            await control.Leadership.WhenAsync(static now => !now.Leader.IsNone, either.Token);
            timeout.CancelAfter(LeaderTimeout);
            CallOptions options = new(
                ForwardedCaller.ToHeaders(new Caller { NodeId = self }),
                cancellationToken: either.Token
            );
            return await leader.CallAsync(
                invoker => new V1.ClusterStatus.ClusterStatusClient(invoker).GetLeaderStatusAsync(request, options),
                stop => Replies.Of(() => ReadHereAsync(request, stop)),
                mayForward: true,
                either.Token
            );
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return DescribeOwnState([], "the leader runs an older version, which does not look for problems");
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            return DescribeWithoutLeader();
        }
    }

    private V1.GetStatusResponse DescribeWithoutLeader()
    {
        // The links of a removed manager fail too, although the other managers are up.
        string? rejection = leader.Rejection();
        NodeRecord[] unreachable = rejection is null
            ? [.. control.Committed.Current.Managers.Where(HasBrokenLink)]
            : [];
        string[] names = [.. unreachable.Select(static node => node.Name).Order(StringComparer.Ordinal)];
        V1.GetStatusResponse status = DescribeOwnState(
            [QuorumRules.DescribeLoss(rejection, names)],
            "without a leader, this is only the last state that this manager knows"
        );
        HashSet<string> ids = [.. unreachable.Select(static node => node.Id.ToString())];
        foreach (V1.ManagerSummary manager in status.Managers.Where(one => ids.Contains(one.NodeId)))
        {
            manager.Reachable = false;
        }

        return status;
    }

    private bool HasBrokenLink(NodeRecord node) =>
        peers.ProblemWith(new MemberId(node.Manager!.RaftMemberId)) is not null;

    private async Task<V1.GetStatusResponse> ReadHereAsync(V1.GetStatusRequest request, CancellationToken ct)
    {
        ProblemPass? pass = await runner.ReadAsync(request.WaitForNodes, PassPatience, ct);
        if (!control.IsLeading)
        {
            throw new LeadershipLostException(OutcomeIsUnknown: false);
        }

        if (pass is not { Managers: { } members })
        {
            return DescribeOwnState([], "the leader has not looked for problems yet");
        }

        V1.GetStatusResponse status = Describe(pass.Problems, pass.Unknowns);
        status.SpareManagers = QuorumRules.CountSpare(members);
        status.Managers.Add(DescribeManagers(members));
        return status;
    }

    private V1.GetStatusResponse DescribeOwnState(IEnumerable<ProblemRecord> more, string unknown)
    {
        V1.GetStatusResponse status = Describe(more.Concat(control.Committed.Current.Problems), [unknown]);
        status.Managers.Add(DescribeManagers(members: null));
        return status;
    }

    /// <param name="members">Null unless this manager leads.</param>
    private IEnumerable<V1.ManagerSummary> DescribeManagers(IReadOnlyList<ManagerSignal>? members)
    {
        foreach (
            NodeRecord node in control.Committed.Current.Managers.OrderBy(
                static node => node.Name,
                StringComparer.Ordinal
            )
        )
        {
            ulong id = node.Manager!.RaftMemberId;
            ManagerSignal? member = members?.FirstOrDefault(one => one.MemberId == id);
            V1.ManagerSummary manager = new()
            {
                NodeId = node.Id.ToString(),
                Name = node.Name,
                Leader = id == control.Leadership.Current.Leader.Value,
                Voter = members is null || member is { IsVoter: true },
            };
            if (member is not null || node.Id == self)
            {
                manager.Reachable = member?.IsReachable ?? true;
            }

            yield return manager;
        }
    }

    private void AddTotals(V1.GetStatusResponse status, StoreSnapshot view)
    {
        NodeRecord[] nodes = [.. view.Nodes.Where(static node => !node.Status.HasLeft)];
        status.Nodes = new()
        {
            Total = nodes.Length,
            Ready = nodes.Count(static node => node.Status.State == NodeState.Ready),
            Drained = nodes.Count(static node => node.Spec.Availability == NodeAvailability.Drain),
        };

        SortedDictionary<string, V1.ServiceTotals> stacks = new(StringComparer.Ordinal);
        foreach (ServiceRecord service in view.Services.Where(static one => !one.Removing && !one.Spec.Mode.IsJob()))
        {
            string stack = StackMembers.StackOf(service) ?? "";
            if (!stacks.TryGetValue(stack, out V1.ServiceTotals? totals))
            {
                stacks[stack] = totals = new() { Stack = stack };
            }

            ServiceCounts tasks = counts.Of(view, service);
            totals.Services++;
            totals.Complete += tasks.Running >= tasks.Desired ? 1 : 0;
            totals.TasksWanted += tasks.Desired;
            totals.TasksRunning += tasks.Running;
        }

        status.Services.Add(stacks.Values);
    }
}
