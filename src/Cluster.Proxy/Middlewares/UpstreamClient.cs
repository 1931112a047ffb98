using System.Collections.Frozen;
using System.Net.Http.Headers;
using Cluster.Model;
using Cluster.Model.Routes.Middlewares;
using Cluster.Proxy.Http;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Cluster.Proxy.Middlewares;

/// <summary>Sends the requests of middlewares to services and external servers, and has the pages of configs. Thread-safe.</summary>
internal sealed class UpstreamClient : IDisposable
{
    private const int MaxAttempts = 3;
    private const int MaxBodyBytes = 4 << 20;

    private static readonly FrozenSet<string> OfOneMessage = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Connection",
        "Content-Length",
        "Expect",
        "Host",
        "Keep-Alive",
        "Proxy-Connection",
        "TE",
        "Trailer",
        "Transfer-Encoding",
        "Upgrade"
    );

    private readonly HttpMessageInvoker _external;
    private volatile IReadOnlyDictionary<string, TaskPool> _services = new Dictionary<string, TaskPool>();
    private volatile V1.ProxySecrets _files = new();

    public UpstreamClient()
    {
        SocketsHttpHandler handler = OutgoingHandler.Create();
        ExternalConnection.Limit(handler);
        _external = new(new OutgoingRequestCheck(handler));
    }

    /// <summary>Whether a header is about one message or connection, and must not be copied to another.</summary>
    public static bool IsOfOneMessage(string header) => OfOneMessage.Contains(header) || header.StartsWith(':');

    /// <param name="services">By their names.</param>
    /// <param name="files">Null keeps the present ones.</param>
    public void Use(IReadOnlyDictionary<string, TaskPool> services, V1.ProxySecrets? files)
    {
        _services = services;
        _files = files ?? _files;
    }

    public ReadOnlyMemory<byte>? FindPage(string config) =>
        _files.Contents.GetValueOrDefault(SiteFile.NameOfPage(config))?.Memory;

    /// <summary>Returns the whole response, or why there is none.</summary>
    /// <exception cref="OperationCanceledException">The client has left.</exception>
    public async Task<Result<UpstreamResponse>> SendAsync(UpstreamRequest request, ProxiedRequest cause)
    {
        CancellationToken aborted = cause.Http.RequestAborted;
        using CancellationTokenSource timeout = new(request.Timeout, cause.Time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, aborted);
        try
        {
            if (request.Upstream.IsExternal)
            {
                return await SendAsync(_external, request, request.Url.Host, either.Token);
            }

            return _services.TryGetValue(request.Upstream.Service, out TaskPool? tasks)
                ? await SendAsync(tasks, request, either.Token)
                : ClusterError.FailedPrecondition($"service {request.Url.Host} is not found");
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            aborted.ThrowIfCancellationRequested();
            return ClusterError.FailedPrecondition(
                $"no response from {request.Url.Authority}: {ForwardingFailure.CauseOf(e)}"
            );
        }
    }

    public void Dispose() => _external.Dispose();

    private static async Task<Result<UpstreamResponse>> SendAsync(
        TaskPool tasks,
        UpstreamRequest request,
        CancellationToken ct
    )
    {
        for (
            int attempt = 1;
            await tasks.Waiting.PassAsync(request.Url.Port, ct)
                && tasks.Acquire(request.Url.Port, cookie: null) is { } task;
            attempt++
        )
        {
            // A service that scales on requests must see these too. Their status says nothing about its health.
            task.Counters.Connection();
            tasks.Counters.Connection();
            try
            {
                return await SendAsync(task.ClientFor(RequestKind.Small), request, task.Host, ct);
            }
            catch (HttpRequestException) when (attempt < MaxAttempts)
            {
                task.Counters.Error();
            }
            finally
            {
                task.Release();
            }
        }

        return ClusterError.FailedPrecondition($"service {request.Upstream.Service} has no healthy task");
    }

    private static async Task<UpstreamResponse> SendAsync(
        HttpMessageInvoker client,
        UpstreamRequest request,
        string address,
        CancellationToken ct
    )
    {
        Uri url = request.Url;
        using HttpRequestMessage message = new(
            request.Method,
            $"{url.Scheme}://{address}:{url.Port}{url.PathAndQuery}"
        );
        foreach ((string name, StringValues values) in request.Headers)
        {
            message.Headers.TryAddWithoutValidation(name, (IEnumerable<string?>)values);
        }

        using HttpResponseMessage response = await client.SendAsync(message, ct);
        await response.Content.LoadIntoBufferAsync(MaxBodyBytes, ct);
        HeaderDictionary headers = [];
        foreach (
            (string name, HeaderStringValues values) in response.Headers.NonValidated.Concat(
                response.Content.Headers.NonValidated
            )
        )
        {
            if (!IsOfOneMessage(name))
            {
                headers[name] = values.ToArray();
            }
        }

        return new((int)response.StatusCode, headers, await response.Content.ReadAsByteArrayAsync(ct));
    }
}

/// <summary>A request of a middleware. It has no body.</summary>
internal sealed record UpstreamRequest(
    Upstream Upstream,
    HttpMethod Method,
    Uri Url,
    IHeaderDictionary Headers,
    TimeSpan Timeout
);

internal sealed record UpstreamResponse(int Status, IHeaderDictionary Headers, ReadOnlyMemory<byte> Body)
{
    public bool IsSuccess => Status is >= 200 and < 300;
}
