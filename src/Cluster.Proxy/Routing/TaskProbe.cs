using System.Net.Sockets;
using Cluster.Model.Routes.Middlewares;
using Cluster.Model.Scaling;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Routing;

/// <summary>
/// Sends test requests to one task, so that a release can be judged without visitors. A test request is a GET of a
/// route's path whose body is not read. A task that does not understand it gets a gRPC call. Neither appears in a
/// counter. One thread at a time calls <see cref="Refresh"/>.
/// </summary>
internal sealed class TaskProbe(Backend task, TimeProvider time)
{
    public const string UserAgent = "cluster-probe";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>A task that has responded is asked again only to notice a fault that hits all versions.</summary>
    private static readonly TimeSpan RepeatAfterResponse = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RepeatAfterFailure = TimeSpan.FromSeconds(1);

    /// <summary>An older result is from an earlier update.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(25);

    private Task _request = Task.CompletedTask;
    private volatile Result? _last;

    /// <summary>The latest <see cref="ProbeStatus"/>.</summary>
    public int Status => _last is { } last && time.GetElapsedTime(last.At) < MaxAge ? last.Status : ProbeStatus.Unknown;

    /// <summary>Begins a request, unless one is open or the last result is recent.</summary>
    public void Refresh(LiveRoute route)
    {
        if (_request.IsCompleted && IsDue() && task.TryAcquire())
        {
            _request = ProbeAsync(route);
        }
    }

    private static string? HostOf(RouteSpec route) =>
        route.Host switch
        {
            RouteSpec.AnyHost => null,
            ['*', .. string parent] => UserAgent + parent,
            _ => route.Host,
        };

    private bool IsDue()
    {
        if (_last is not { } last)
        {
            return true;
        }

        TimeSpan pause = ProbeStatus.IsFailure(last.Status) ? RepeatAfterFailure : RepeatAfterResponse;
        return time.GetElapsedTime(last.At) >= pause;
    }

    private async Task ProbeAsync(LiveRoute route)
    {
        try
        {
            using CancellationTokenSource limit = new(Timeout, time);
            int status = await SendAsync(route, limit.Token);
            _last = new Result(status, time.GetTimestamp());
        }
        finally
        {
            task.Release();
        }
    }

    /// <summary>Returns a <see cref="ProbeStatus"/>, also when cancelled. The caller must have acquired the task.</summary>
    public async Task<int> SendAsync(LiveRoute route, CancellationToken ct)
    {
        try
        {
            using HttpRequestMessage request = CreateRequest(route);
            using HttpResponseMessage response = await task.ClientFor(RequestKind.Small).SendAsync(request, ct);
            return GrpcHealthCall.IsGrpc(response) ? await CallGrpcAsync(route, ct) : (int)response.StatusCode;
        }
        catch (Exception e) when (e is BadHttpRequestException or FormatException)
        {
            // The route makes no valid request, which says nothing about the task.
            return ProbeStatus.Unknown;
        }
        catch (HttpRequestException e) when (e.HttpRequestError != HttpRequestError.ConnectionError)
        {
            return await CallGrpcAsync(route, ct);
        }
        catch (Exception e) when (IsMissingResponse(e))
        {
            return ProbeStatus.NoResponse;
        }
    }

    /// <summary>
    /// Only a gRPC response counts. <see cref="Forwarding"/> uses HTTP/2 for nothing else unless the route says so, so
    /// a site that speaks only HTTP/2 fails its visitors too.
    /// </summary>
    private async Task<int> CallGrpcAsync(LiveRoute route, CancellationToken ct)
    {
        using HttpRequestMessage request = CreateRequest(route);
        GrpcHealthCall.Prepare(request);
        try
        {
            using HttpResponseMessage response = await task.ClientFor(RequestKind.Stream).SendAsync(request, ct);
            return await GrpcHealthCall.ReadStatusAsync(response, ct);
        }
        catch (Exception e) when (IsMissingResponse(e))
        {
            return ProbeStatus.NoResponse;
        }
    }

    private static bool IsMissingResponse(Exception e) =>
        e is HttpRequestException or SocketException or IOException or OperationCanceledException;

    private HttpRequestMessage CreateRequest(LiveRoute route)
    {
        RouteSpec spec = route.Spec;
        string path = Middlewares.PathRewriteStep.ApplyAll(spec, spec.Path.Length > 0 ? spec.Path : "/");
        string target = RequestTarget.Rewrite(spec, path, out string? stripped);
        string scheme = spec.Scheme == RouteScheme.Https ? "https" : "http";
        Dictionary<string, string?> headers = new(StringComparer.OrdinalIgnoreCase)
        {
            ["Host"] = HostOf(spec),
            ["User-Agent"] = UserAgent,
            ["Accept"] = "*/*",
            ["X-Forwarded-Host"] = HostOf(spec),
            ["X-Forwarded-Proto"] = spec.Tls == RouteTls.Off ? "http" : "https",
            ["X-Forwarded-Prefix"] = stripped,
        };
        HeaderRules ofSteps = new(spec.Middlewares.OfType<HeaderChanges>().SelectMany(static step => step.Request));
        foreach ((string name, string value) in ofSteps.Items.Concat(route.RequestHeaders.Items))
        {
            headers[name] = value;
        }

        HttpRequestMessage request = new(HttpMethod.Get, new Uri($"{scheme}://{task.Host}:{spec.Port}{target}"))
        {
            Version = spec.Scheme == RouteScheme.H2c ? HttpVersion.Version20 : HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        // An idle connection would block a program that serves one connection at a time.
        request.Headers.ConnectionClose = true;
        foreach ((string name, string? value) in headers.Where(static header => header.Value is { Length: > 0 }))
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        return request;
    }

    /// <param name="At">A timestamp of the time provider.</param>
    private sealed record Result(int Status, long At);
}
