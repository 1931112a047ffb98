using Cluster.Api.V1;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for the cluster itself and its nodes.</summary>
internal static class ClusterRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            ScopeRule.Harmless("/grpc.health.v1.Health/Watch"),
            ScopeRule.Harmless("Identities/GetOwnIdentity"),
            ScopeRule.Harmless("Identities/ListTeams"),
            new ScopeRule("Logins/LogOut") { ChangesOnlyCaller = true },
            ScopeRule.Denied("Control/UpdateNode", "nodes serve all stacks"),
            ScopeRule.Denied("Control/RemoveNode", "nodes serve all stacks"),
            ScopeRule.Denied("Control/CheckNodeMembers", "nodes serve all stacks"),
            ScopeRule.Denied("Doctor/CheckNodes", "it examines the hosts"),
            new ScopeRule<GetClusterRequest, GetClusterResponse>("Control/GetCluster")
            {
                Reduce = static (_, response) => Reductions.Reduce(response.Cluster),
            },
            new ScopeRule<DescribeAuthorityRequest, DescribeAuthorityResponse>("Control/DescribeAuthority")
            {
                Reduce = static (_, response) => response.Pending.Clear(),
            },
            new ScopeRule<GetNodeRequest, GetNodeResponse>("Control/GetNode")
            {
                Reduce = static (view, response) => response.Node = view.Reduced(response.Node),
            },
            new ScopeRule<ListNodesRequest, ListNodesResponse>("Control/ListNodes")
            {
                Reduce = static (view, response) =>
                {
                    Node[] nodes = [.. response.Nodes.Select(view.Reduced)];
                    response.Nodes.Clear();
                    response.Nodes.Add(nodes);
                },
            },
            // The dashboard shows who leads. The rest is counters of the whole cluster.
            new ScopeRule<DescribeManagerRequest, DescribeManagerResponse>("Managers/DescribeManager")
            {
                Reduce = static (_, response) =>
                {
                    response.Memory = null;
                    response.AgentSessions = 0;
                    response.AssignmentsSent = 0;
                    response.AssignmentBytesSent = 0;
                },
            },
        ];
}
