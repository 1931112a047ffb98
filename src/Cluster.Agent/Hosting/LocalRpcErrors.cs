using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Grpc.Core;

namespace Cluster.Agent.Hosting;

/// <summary>Converts errors to gRPC statuses for the node's own services on the local socket.</summary>
internal static class LocalRpcErrors
{
    /// <summary>Decodes the spec of a request. A missing or malformed spec is an invalid argument.</summary>
    public static T Read<TProto, T>(TProto? spec, Func<TProto, T> toModel) where TProto : class
    {
        try
        {
            return spec is null ? throw new CodecException("spec", "is missing") : toModel(spec);
        }
        catch (CodecException e)
        {
            throw ClusterError.Invalid(e.Message).ToRpcException();
        }
    }

    public static async Task<T> GuardAsync<T>(Func<Task<T>> work)
    {
        try
        {
            return await work();
        }
        catch (RuntimeException e)
        {
            StatusCode status = e.IsMissing ? StatusCode.NotFound : e.IsTemporary ? StatusCode.Unavailable : StatusCode.FailedPrecondition;
            throw new RpcException(new Status(status, e.Message));
        }
    }
}
