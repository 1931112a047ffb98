using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Http;

/// <summary>Passes on responses whose body comes later than their headers.</summary>
internal static class ResponseStreams
{
    public const string EventType = "text/event-stream";

    private const int EventBufferBytes = 4096;

    public static bool IsEventStream(IHeaderDictionary response) =>
        response.ContentType.ToString().StartsWith(EventType, StringComparison.OrdinalIgnoreCase);

    /// <summary>Sends the headers now, unless the body has begun and they can go with it.</summary>
    /// <returns>False if the response has failed.</returns>
    public static async ValueTask<bool> WaitForBodyAsync(
        ProxiedRequest request,
        HttpResponseMessage response,
        CancellationToken ct
    )
    {
        // A gRPC response that has only headers must end with them.
        if (request.IsGrpc && response.Headers.NonValidated.Contains("grpc-status"))
        {
            return true;
        }

        try
        {
            Stream body = await response.Content.ReadAsStreamAsync(ct);
            ValueTask<int> arrival = body.ReadAsync(Memory<byte>.Empty, ct);
            if (!arrival.IsCompleted)
            {
                await request.Http.Response.Body.FlushAsync(ct);
            }

            _ = await arrival;
            return true;
        }
        catch (Exception e) when (request.Http.Response.HasStarted && e is IOException or OperationCanceledException)
        {
            Abort(request, ForwardingFailure.Incomplete(e));
            return false;
        }
    }

    /// <summary>Copies an event stream. YARP's timeout is fixed before the response's type is known.</summary>
    public static async Task CopyEventsAsync(ProxiedRequest request, HttpResponseMessage response, TimeSpan timeout)
    {
        using CancellationTokenSource silence = new(timeout, request.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
            silence.Token,
            request.Http.RequestAborted
        );
        byte[] buffer = new byte[EventBufferBytes];
        try
        {
            Stream events = await response.Content.ReadAsStreamAsync(either.Token);
            await request.Http.Response.Body.FlushAsync(either.Token);
            while (await events.ReadAsync(buffer, either.Token) is > 0 and var count)
            {
                silence.CancelAfter(timeout);
                await request.Http.Response.Body.WriteAsync(buffer.AsMemory(0, count), either.Token);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            Abort(
                request,
                silence.IsCancellationRequested
                    ? ForwardingFailure.NoProgress(timeout)
                    : ForwardingFailure.Incomplete(e)
            );
        }
    }

    /// <summary>An orderly end would make the part look like the whole.</summary>
    private static void Abort(ProxiedRequest request, string reason)
    {
        request.Reason ??= request.Http.RequestAborted.IsCancellationRequested ? ForwardingFailure.ClientLeft : reason;
        request.Http.Abort();
    }
}
