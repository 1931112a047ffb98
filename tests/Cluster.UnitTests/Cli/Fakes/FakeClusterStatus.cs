using Cluster.Api.V1;
using Grpc.Core;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Fakes;

internal sealed class FakeClusterStatus : ClusterStatus.ClusterStatusBase
{
    /// <summary>Null for a manager that is too old to have the method.</summary>
    public GetStatusResponse? Answer { get; set; }

    /// <inheritdoc cref="Answer"/>
    public ListUnprotectedResponse? Unprotected { get; set; }

    public override Task<ListUnprotectedResponse> ListUnprotected(
        ListUnprotectedRequest request,
        ServerCallContext context
    ) => Unprotected is { } list ? Task.FromResult(list) : base.ListUnprotected(request, context);

    public override Task<GetStatusResponse> GetStatus(GetStatusRequest request, ServerCallContext context) =>
        Answer is { } answer ? Task.FromResult(answer) : base.GetStatus(request, context);
}
