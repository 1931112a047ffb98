using Grpc.Core;

namespace Cluster.Rpc;

public static class RpcFailure
{
    /// <summary>Says why a call to a server failed, after its address. The failure of a connection begins with it already.</summary>
    public static string At(this RpcException failure, string address) =>
        failure.Status.Detail.StartsWith($"{address}: ", StringComparison.Ordinal) ? failure.Status.Detail : $"{address}: {failure.Status.Detail}";
}
