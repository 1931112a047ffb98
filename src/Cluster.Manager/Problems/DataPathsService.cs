using Cluster.Api.Codec;
using Cluster.Control.Problems;
using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Model.Paths;
using Grpc.Core;

namespace Cluster.Manager.Problems;

/// <summary>Shows what the nodes have told the leader about their data paths. It asks no node.</summary>
internal sealed class DataPathsService(ManagerEventLoop control, ProblemRunner runner) : V1.DataPaths.DataPathsBase
{
    public override Task<V1.GetPathMatrixResponse> GetPathMatrix(
        V1.GetPathMatrixRequest request,
        ServerCallContext context
    )
    {
        NodeId focus = default;
        if (request.NodeId.Length > 0 && !NodeId.TryParse(request.NodeId, out focus))
        {
            throw Replies.Refused(ErrorKind.Invalid, "node_id: this is not an id");
        }

        V1.GetPathMatrixResponse matrix = new();
        foreach ((NodeId node, PathReport report) in PathMatrix.Select(runner.Paths, control.Committed.Current, focus))
        {
            matrix.Nodes[node.ToString()] = report.ToProto();
        }

        return Task.FromResult(matrix);
    }
}
