using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Client.Connection;

/// <summary>Streams a file to the daemon in parts.</summary>
internal static class Upload
{
    /// <param name="daemon">Explains connection failures.</param>
    /// <param name="call">The call, already started.</param>
    /// <param name="file">The file. A read error goes to the caller, because the daemon would wait for the
    /// rest.</param>
    /// <param name="partBytes">The size of one part.</param>
    /// <param name="message">Wraps a part in a message.</param>
    /// <param name="ct">Cancels the call.</param>
    public static async Task<TResponse> SendAsync<TRequest, TResponse>(
        DaemonConnection daemon, AsyncClientStreamingCall<TRequest, TResponse> call, Stream file, int partBytes, Func<ByteString, TRequest> message,
        CancellationToken ct)
        where TRequest : class
    {
        try
        {
            await RequestParts.SendAsync(call.RequestStream, first: null, file, partBytes, part => message(ByteString.CopyFrom(part.Span)), ct);
            return await call;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
        {
            throw daemon.Explain(e);
        }
    }
}
