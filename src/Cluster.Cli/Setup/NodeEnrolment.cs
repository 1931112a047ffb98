using Cluster.Api.V1;
using Cluster.Cli.Ssh;

namespace Cluster.Cli.Setup;

/// <summary>Joins prepared hosts to a cluster, and checks the result. Tokens travel only inside gRPC calls.</summary>
internal sealed class NodeEnrolment(CliContext context, ManagerPool managers)
{
    private readonly Polling _polling = new(context, Polling.DefaultTimeout);

    /// <summary>Does nothing for a host that is a node already.</summary>
    public async Task JoinAsync(NewHost host, NodeRole role, NodeAvailability availability, CancellationToken ct)
    {
        if (host.IsMember)
        {
            return;
        }

        string at = host.Advertise.Length > 0 ? $" at {host.Advertise}" : "";
        string roleName = role == NodeRole.Manager ? "manager" : "worker";
        await context.Error.WriteLineAsync($"{host}: joining as {roleName} {host.Name}{at}");
        GetJoinTokensResponse tokens = new();
        await _polling.UntilAsync(
            async () =>
            {
                tokens = await managers.CallAsync(
                    (manager, soon) => manager.Control.GetJoinTokensAsync(new(), soon),
                    ct
                );
                return null;
            },
            ct
        );
        JoinRequest request = new()
        {
            Token = role == NodeRole.Manager ? tokens.Manager : tokens.Worker,
            Managers = { tokens.ManagerAddress },
            Name = host.Settings.Name,
            AdvertiseAddress = host.Advertise,
            ListenAddress = host.Settings.Listen,
            DataPathAddress = host.Settings.DataPath,
            Availability = availability,
        };
        await host.Ssh.CallAsync(() => host.Ssh.Daemon.Node.JoinAsync(request, cancellationToken: ct));
        host.Status = await host.Ssh.GetStatusAsync(ct);
    }

    /// <summary>Waits until each host is Ready, and each manager among them has a vote.</summary>
    public Task WaitUntilReadyAsync(IReadOnlyList<NewHost> hosts, CancellationToken ct) =>
        _polling.UntilAsync(
            async () =>
            {
                List<Node> nodes = await managers.ListNodesAsync(ct);
                DescribeManagerResponse raft = await managers.CallAsync(
                    (manager, soon) => manager.Managers.DescribeManagerAsync(new(), soon),
                    ct
                );
                return hosts
                    .Select(host => FindObstacle(host, nodes, raft))
                    .FirstOrDefault(static one => one is not null);
            },
            ct
        );

    /// <param name="manager">The host that runs <c>cluster doctor</c>.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task ExamineAsync(SshHost manager, string[] arguments, CancellationToken ct)
    {
        await context.Error.WriteLineAsync("checking the nodes and the network between them");
        Problems problems = new(context);
        problems.AddRange(await HostDoctor.WaitUntilPassedAsync(context, manager, arguments, ct));
        await problems.ThrowIfAnyAsync("the nodes have joined: 'cluster doctor --all' checks them again");
    }

    private static string? FindObstacle(NewHost host, List<Node> nodes, DescribeManagerResponse raft)
    {
        Node? node = nodes.Find(node => node.Id == host.Status!.NodeId);
        if (node is not { Status.State: NodeState.Ready })
        {
            return $"{host} is not Ready: see 'cluster info' there";
        }

        bool hasVote = raft.Members.Any(member => member.NodeId == node.Id && member.Voter);
        return node.Spec.Role == NodeRole.Manager && !hasVote
            ? $"{host} is not part of the quorum: the other managers must reach it at {node.Manager?.Address}"
            : null;
    }
}
