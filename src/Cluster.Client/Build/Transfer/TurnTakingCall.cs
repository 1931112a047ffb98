using Grpc.Core;

namespace Cluster.Client.Build.Transfer;

/// <summary>
/// A streaming call in which the server responds only to what it has read completely. A write of the gRPC package may
/// wait for ever after the server has ended the call, so each write runs beside the wait for the next response.
/// </summary>
internal sealed class TurnTakingCall<TRequest, TResponse>(AsyncDuplexStreamingCall<TRequest, TResponse> call)
    : IDisposable
{
    private Task<bool>? _next;

    public async Task SendAsync(TRequest request, CancellationToken ct)
    {
        _next ??= call.ResponseStream.MoveNext(ct);
        try
        {
            Task written = call.RequestStream.WriteAsync(request, ct);
            if (await Task.WhenAny(written, _next) != written && !await _next)
            {
                throw EndedEarly();
            }

            await written;
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or RpcException)
        {
            // The write knows only that the call has ended; the response stream has the reason.
            await _next;
            throw EndedEarly();
        }
    }

    public async Task<TResponse> ReadAsync(CancellationToken ct)
    {
        Task<bool> next = _next ?? call.ResponseStream.MoveNext(ct);
        _next = null;
        return await next ? call.ResponseStream.Current : throw EndedEarly();
    }

    public void Dispose() => call.Dispose();

    private static CliException EndedEarly() => new("the manager ended the call without a result");
}
