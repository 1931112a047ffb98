using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Cache;

/// <summary>Passes a response's body on without delay, and keeps a copy while the response may be stored.</summary>
internal sealed class ResponseRecorder(
    ProxiedRequest request,
    Stream client,
    ResponseCache cache,
    TimeSpan defaultLifetime
) : AsyncStream
{
    private readonly MemoryStream _body = new();
    private bool _hasBegun;
    private CachedResponse? _head;
    private long _reserved;

    /// <summary>Returns null unless the task's whole response has passed, and may be stored.</summary>
    public CachedResponse? Finish()
    {
        if (request.Reason is not null || request.GetsErrorPage)
        {
            return null;
        }

        Begin();
        return _head is null ? null : _head with { Body = _body.ToArray() };
    }

    public override Task FlushAsync(CancellationToken cancellationToken)
    {
        Begin();
        return client.FlushAsync(cancellationToken);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Begin();
        bool fits = _head is not null && _reserved + buffer.Length <= ResponseCache.MaxBodyBytes;
        if (fits && cache.TryReserve(buffer.Length))
        {
            _reserved += buffer.Length;
            _body.Write(buffer.Span);
        }
        else
        {
            Discard();
        }

        return client.WriteAsync(buffer, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        Discard();
        base.Dispose(disposing);
    }

    private void Discard()
    {
        cache.Release(_reserved);
        _reserved = 0;
        _head = null;
        _body.SetLength(0);
        _body.Capacity = 0;
    }

    /// <summary>Copies the headers before the earlier steps add theirs, which may depend on the client.</summary>
    private void Begin()
    {
        if (_hasBegun)
        {
            return;
        }

        _hasBegun = true;
        HttpResponse response = request.Http.Response;
        TimeSpan lifetime = CachePolicy.LifetimeOf(response, defaultLifetime, request.Time.GetUtcNow());
        TimeSpan age = CachePolicy.AgeOf(response);
        if (age >= lifetime || response.ContentLength > ResponseCache.MaxBodyBytes)
        {
            return;
        }

        HeaderDictionary headers = new(response.Headers.ToDictionary(StringComparer.OrdinalIgnoreCase));
        _head = new(response.StatusCode, headers, lifetime, age) { RequestedAt = request.Began };
    }
}
