using Cluster.Api.Codec;
using Cluster.Manager.EventLoop;
using Grpc.Core;

namespace Cluster.Manager.Api;

/// <summary>Converts exceptions from a command into the gRPC status that the caller gets.</summary>
internal static class Replies
{
    public static async Task<T> Of<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (CodecException e)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, e.Message));
        }
        catch (System.Threading.Channels.ChannelClosedException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "this manager is shutting down: try again, or use another manager"));
        }
        catch (Exception e) when (e is LeadershipLostException or NoLeaderException)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, e.Message));
        }
    }

    public static RpcException Refused(ErrorKind kind, string message) =>
        Cluster.Api.Errors.ErrorStatus.ToRpcException(new ClusterError(kind, message));

    /// <summary>Refuses a request that the current state does not allow.</summary>
    public static RpcException Unmet(string message) => Refused(ErrorKind.FailedPrecondition, message);
}
