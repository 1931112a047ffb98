using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Cluster.Rpc.Client;

/// <summary>Gives interrupted streams a status that explains the failure.</summary>
internal sealed class StatusInterceptor(RpcAddress address) : Interceptor
{
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context, AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        AsyncClientStreamingCall<TRequest, TResponse> call = continuation(context);
        return new AsyncClientStreamingCall<TRequest, TResponse>(
            new UploadWriter<TRequest>(call.RequestStream, call.ResponseAsync), call.ResponseAsync, call.ResponseHeadersAsync, call.GetStatus,
            call.GetTrailers, call.Dispose);
    }

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request, ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        AsyncServerStreamingCall<TResponse> call = continuation(request, context);
        return new AsyncServerStreamingCall<TResponse>(
            new ResponseReader<TResponse>(call.ResponseStream, address), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context, AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        AsyncDuplexStreamingCall<TRequest, TResponse> call = continuation(context);
        return new AsyncDuplexStreamingCall<TRequest, TResponse>(
            call.RequestStream, new ResponseReader<TResponse>(call.ResponseStream, address), call.ResponseHeadersAsync, call.GetStatus,
            call.GetTrailers, call.Dispose);
    }
}

/// <summary>
/// Ends a response stream with Unavailable if its connection is lost midway, so that the reader reconnects.
/// </summary>
internal sealed class ResponseReader<T>(IAsyncStreamReader<T> inner, RpcAddress address) : IAsyncStreamReader<T>
{
    public T Current => inner.Current;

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
internal sealed class UploadWriter<T>(IClientStreamWriter<T> inner, Task response) : IClientStreamWriter<T>
{
    public WriteOptions? WriteOptions
    {
        get => inner.WriteOptions;
        set => inner.WriteOptions = value;
    }

    public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

    public async Task WriteAsync(T message, CancellationToken cancellationToken)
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
