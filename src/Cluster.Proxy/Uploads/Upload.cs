using System.Net.Http.Headers;

namespace Cluster.Proxy.Uploads;

/// <summary>The body of one request, which tells its connection while it is being sent. Thread-safe.</summary>
internal sealed class Upload : HttpContent
{
    /// <summary>The handler does not say which connection it has chosen, but writes in the request's execution context.</summary>
    private static readonly AsyncLocal<Upload?> Writing = new();

    private readonly HttpContent _body;
    private readonly CancellationTokenSource _cancellation = new();
    private readonly TaskCompletionSource<Stream> _earlyResponse = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    public Upload(HttpContent body)
    {
        _body = body;
        foreach ((string name, HeaderStringValues values) in body.Headers.NonValidated)
        {
            Headers.TryAddWithoutValidation(name, values);
        }
    }

    /// <summary>The upload that the calling code writes, if any.</summary>
    public static Upload? Current => Writing.Value;

    /// <summary>The bytes of a response that has begun before the body's end. It is canceled if there is none.</summary>
    public Task<Stream> EarlyResponse => _earlyResponse.Task;

    public bool IsSent => EarlyResponse.IsCanceled;

    /// <summary>Returns false if the body has just ended.</summary>
    public bool TryDivert(Stream response) => _earlyResponse.TrySetResult(response);

    public Task CancelAsync() => _cancellation.CancelAsync();

    /// <summary>Runs the whole request, until either the token or <see cref="CancelAsync"/> ends it.</summary>
    public async Task<HttpResponseMessage> SendAsync(
        Func<CancellationToken, Task<HttpResponseMessage>> send,
        CancellationToken ct
    )
    {
        await using (ct.Register(_cancellation.Cancel))
        {
            return await send(_cancellation.Token);
        }
    }

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(
        Stream stream,
        TransportContext? context,
        CancellationToken cancellationToken
    )
    {
        Writing.Value = this;
        try
        {
            await _body.CopyToAsync(stream, context, cancellationToken);
        }
        finally
        {
            _earlyResponse.TrySetCanceled(CancellationToken.None);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override void Dispose(bool disposing)
    {
        _cancellation.Dispose();
        base.Dispose(disposing);
    }
}
