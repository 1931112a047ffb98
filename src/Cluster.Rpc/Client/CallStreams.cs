using Grpc.Core;

namespace Cluster.Rpc.Client;

/// <summary>
/// Ends a response stream with Unavailable if its connection is lost midway, so that the reader reconnects.
/// </summary>
internal sealed class ResponseReader<T>(IAsyncStreamReader<object> inner, RpcAddress address) : IAsyncStreamReader<T>
{
    public T Current => (T)inner.Current;

    public async Task<bool> MoveNext(CancellationToken cancellationToken)
    {
        try
        {
            return await inner.MoveNext(cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.Unavailable && LostConnection.IsCauseOf(e.Status.DebugException))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, $"{address}: {e.Status.DebugException!.GetBaseException().Message}", e));
        }
    }
}

/// <summary>
/// A request stream whose writes fail with the server's status, not with "cancelled", when the server has ended the
/// call. They also never block forever, as the gRPC package's writes sometimes do when the server has stopped reading.
/// </summary>
internal sealed class UploadWriter(IClientStreamWriter<object> inner, Task response) : IClientStreamWriter<object>
{
    public WriteOptions? WriteOptions
    {
        get => inner.WriteOptions;
        set => inner.WriteOptions = value;
    }

    public Task WriteAsync(object message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(object message, CancellationToken cancellationToken)
    {
        if (response.IsCompleted)
        {
            await response;
            throw new RpcException(new Status(StatusCode.Cancelled, "The server has ended the call."));
        }

        try
        {
            Task written = inner.WriteAsync(message, cancellationToken);
            if (!await RequestParts.WriteUnlessAnsweredAsync(written, response)) await response;
        }
        catch (Exception e) when (e is RpcException { StatusCode: StatusCode.Cancelled } or IOException && !cancellationToken.IsCancellationRequested)
        {
            await response; // has ended with the request stream, or does at once
            throw;
        }
    }

    public Task CompleteAsync() => response.IsCompleted ? Task.CompletedTask : inner.CompleteAsync();
}
