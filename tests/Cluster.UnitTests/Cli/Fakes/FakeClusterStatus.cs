using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

internal sealed class FakeClusterStatus : ClusterStatus.ClusterStatusBase
{
    /// <summary>Null for a manager that is too old to have the method.</summary>
    public GetStatusResponse? Answer { get; set; }

    public override Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context) =>
        Answer is { } answer ? Task.FromResult(answer) : base.GetStatus(request, context);
}
