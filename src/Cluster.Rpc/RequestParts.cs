using Grpc.Core;

namespace Cluster.Rpc;

/// <summary>
/// Writes the requests of streaming calls. A write of the gRPC package may wait for ever after the server has ended
/// the call, so writes run beside the wait for the server's answer.
/// </summary>
public static class RequestParts
{
    /// <param name="requests">The request stream of a call that has been started.</param>
    /// <param name="first">A message to send before the content, or null if there is none.</param>
    /// <param name="content">The content. A read error is thrown to the caller, since the server would wait for the
    /// rest.</param>
    /// <param name="partBytes">The number of bytes per message.</param>
    /// <param name="message">Creates the message for a part.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <param name="last">A message to send after the content, which leaves the stream open. Null ends it.</param>
    public static async Task SendAsync<T>(
        IClientStreamWriter<T> requests, T? first, Stream content, int partBytes,
        Func<ReadOnlyMemory<byte>, T> message, CancellationToken ct, T? last = null)
        where T : class
    {
        byte[] part = new byte[partBytes];
        bool isWanted = first is null || await IsTakenAsync(() => requests.WriteAsync(first, ct));
        while (isWanted && await content.ReadAtLeastAsync(part, partBytes, throwOnEndOfStream: false, ct) is > 0 and var count)
            isWanted = await IsTakenAsync(() => requests.WriteAsync(message(part.AsMemory(0, count)), ct));
        if (isWanted) await IsTakenAsync(() => last is null ? requests.CompleteAsync() : requests.WriteAsync(last, ct));
    }

    /// <summary>Waits for a write, but no longer than until the server answers or ends the call.</summary>
    /// <returns>False if the answer came first.</returns>
    public static async Task<bool> WriteUnlessAnsweredAsync(Task write, Task answer)
    {
        if (await Task.WhenAny(write, answer) != write) return false;
        await write;
        return true;
    }

    /// <summary>Sends one request and reads the response to it. A failure has the status of the server.</summary>
    /// <returns>False if the server has ended the call without a response.</returns>
    public static async Task<bool> ExchangeAsync<TRequest, TResponse>(
        AsyncDuplexStreamingCall<TRequest, TResponse> call, TRequest request, CancellationToken ct)
    {
        Task written = IsTakenAsync(() => call.RequestStream.WriteAsync(request, ct));
        if (!await call.ResponseStream.MoveNext(ct)) return false;
        await written;
        return true;
    }

    /// <summary>
    /// Returns false if the server has ended the call. Its response has the reason; the exception here may say only
    /// that the call ended.
    /// </summary>
    private static async Task<bool> IsTakenAsync(Func<Task> send)
    {
        try
        {
            await send();
            return true;
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or RpcException)
        {
            return false;
        }
    }
}
