using Cluster.Api.Errors;
using Cluster.Control.Api;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Doctor;

/// <summary>Serves <c>cluster doctor</c> for nodes. Any manager does, also one without a leader.</summary>
internal sealed class DoctorService(NodeExec exec, Observed<StoreSnapshot> committed, NodeId self, TimeProvider time)
    : V1.Doctor.DoctorBase
{
    public override async Task CheckNodes(
        V1.CheckNodesRequest request,
        IServerStreamWriter<V1.HostReport> responseStream,
        ServerCallContext context
    )
    {
        StoreSnapshot view = committed.Current;
        IEnumerable<NodeRecord> named =
            request.Nodes.Count == 0
                ? view.Nodes
                : request.Nodes.Select(name => Lookup.Node(view, name, self).OrThrow());
        NodeRecord[] subjects =
        [
            .. named.DistinctBy(static node => node.Id).OrderBy(static node => node.Name, StringComparer.Ordinal),
        ];
        foreach (
            V1.HostReport report in await new ClusterCheck(exec, view, self, time).RunAsync(
                subjects,
                context.CancellationToken
            )
        )
        {
            await responseStream.WriteAsync(report, context.CancellationToken);
        }
    }
}
