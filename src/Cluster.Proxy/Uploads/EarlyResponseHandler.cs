using Cluster.Proxy.Http;

namespace Cluster.Proxy.Uploads;

/// <summary>
/// Returns a response that arrives while the request's body is still being sent, such as 413. Over HTTP/1.1,
/// <see cref="SocketsHttpHandler"/> reads only after it has sent everything, which never happens if the task stops
/// reading. So <see cref="UploadConnection"/> diverts such a response, and a second handler parses it.
/// </summary>
internal sealed class EarlyResponseHandler : DelegatingHandler
{
    public EarlyResponseHandler(SocketsHttpHandler inner)
        : base(inner) =>
        inner.PlaintextStreamFilter = static (context, _) => new(new UploadConnection(context.PlaintextStream));

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        Upload upload = new(request.Content!);
        request.Content = upload;
        Task<HttpResponseMessage> sending = upload.SendAsync(ct => base.SendAsync(request, ct), cancellationToken);
        await Task.WhenAny(sending, upload.EarlyResponse);
        if (!upload.EarlyResponse.IsCompletedSuccessfully)
        {
            return await sending;
        }

        // After a success, the task may still read the rest.
        HttpResponseMessage? response = null;
        try
        {
            response = await ParseAsync(await upload.EarlyResponse, request.Method, cancellationToken);
            return response;
        }
        finally
        {
            if (response is not { IsSuccessStatusCode: true })
            {
                await upload.CancelAsync();
            }
        }
    }

    private static async Task<HttpResponseMessage> ParseAsync(Stream response, HttpMethod method, CancellationToken ct)
    {
        // A disposed handler closes its connection when the body has been read or dropped.
        SocketsHttpHandler handler = OutgoingHandler.Create();
        handler.ConnectCallback = (_, _) => new(response);
        using HttpMessageInvoker parser = new(handler);
        try
        {
            return await parser.SendAsync(new HttpRequestMessage(method, "http://task/"), ct);
        }
        catch
        {
            await response.DisposeAsync();
            throw;
        }
    }
}
