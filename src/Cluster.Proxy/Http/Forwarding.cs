using System.Net.Http.Headers;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Yarp.ReverseProxy.Forwarder;

namespace Cluster.Proxy.Http;

/// <summary>
/// Forwards one request to a task. It tries another task if no connection came about, or if the request only reads,
/// has no body, and got no response. Any other request may have had its effect, and is never repeated.
/// A request may itself have killed the task that did not answer, so <see cref="MayTryAnotherTask"/> limits its spread.
/// </summary>
internal sealed class Forwarding(
    HttpContext context, LiveRoute route, string target, IPAddress client, TimeProvider time) : HttpTransformer
{
    private const int MaxAttempts = 3;
    private const string Hsts = "Strict-Transport-Security";

    /// <summary>Safe only together with <see cref="OutgoingRequestCheck"/>.</summary>
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <summary>WebSockets, gRPC and server-sent events may be silent for long.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60), StreamTimeout = TimeSpan.FromHours(1);

    /// <summary>A request whose client gives up after this time counts as a slow response of the task.</summary>
    private static readonly TimeSpan LeastAbandoned = TimeSpan.FromSeconds(1);

    private static readonly ForwarderRequestConfig Usual = ConfigOf(RequestTimeout, isHttp2: false);

    private readonly long _began = time.GetTimestamp();
    private long _attemptBegan;
    private Backend? _task;
    private string? _cookie;
    private bool _isAnswered;
    private HttpRequestMessage? _sent;

    /// <summary>The number of attempts in which a task may have received the request without answering.</summary>
    private int _unanswered;

    /// <summary>The only task that may get the request again, or null if any may.</summary>
    private Backend? _only;

    public async Task RunAsync(IHttpForwarder forwarder)
    {
        HttpRequest request = context.Request;
        bool isGrpc =
            request.ContentType is { } type && type.StartsWith("application/grpc", StringComparison.OrdinalIgnoreCase)
            && !type.StartsWith("application/grpc-web", StringComparison.OrdinalIgnoreCase);
        bool isUpgrade = request.Headers.Upgrade.Count > 0 || request.Method == "CONNECT";
        bool isSmall = !isUpgrade && context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == false;
        bool isStream = isGrpc || isUpgrade || request.Headers.Accept == "text/event-stream";
        TimeSpan timeout = route.Spec.Timeout > TimeSpan.Zero ? route.Spec.Timeout : isStream
            ? StreamTimeout
            : RequestTimeout;
        bool isHttp2 = isGrpc || (route.Spec.Scheme == RouteScheme.H2c && !isUpgrade);
        ForwarderRequestConfig config = timeout == RequestTimeout && !isHttp2 ? Usual : ConfigOf(timeout, isHttp2);
        if (route.Spec.StickyCookie.Length > 0) _cookie = request.Cookies[route.Spec.StickyCookie];

        int status = StatusCodes.Status503ServiceUnavailable;
        for (int attempt = 0; attempt < MaxAttempts
            && await route.Tasks.Waiting.PassAsync(route.Spec.Port, context.RequestAborted)
            && route.Tasks.Acquire(attempt == 0 ? _cookie : _only?.Cookie) is { } task; attempt++)
        {
            if (_only is not null && task != _only)
            {
                task.Release();
                break;
            }

            context.Response.StatusCode = StatusCodes.Status200OK;
            (_task, _attemptBegan) = (task, time.GetTimestamp());
            ForwarderError error;
            try
            {
                // The transformer replaces this prefix.
                error = await forwarder.SendAsync(
                    context, "http://task/", task.ClientFor(isSmall && !isStream), config, this);
            }
            finally
            {
                task.Release();
            }

            if (_isAnswered || context.Response.HasStarted) return;
            if (context.RequestAborted.IsCancellationRequested)
            {
                // A task that hangs must show in its figures. It is no failure, because long polls end this way too.
                if (time.GetElapsedTime(_attemptBegan) is var waited && waited >= LeastAbandoned)
                    task.Counters.Response(StatusCodes.Status499ClientClosedRequest, waited);
                return;
            }

            Exception? failure = context.Features.Get<IForwarderErrorFeature>()?.Exception;
            status = RefusalIn(failure) ?? context.Response.StatusCode;
            if (failure is BadHttpRequestException) break;
            if (status >= StatusCodes.Status500InternalServerError) task.Counters.Error();
            bool isUnsent = failure is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
            if (error != ForwarderError.Request
                || !(isUnsent || (isSmall && request.Method is "GET" or "HEAD" or "OPTIONS"))) break;
            if (RequestDelivery.MayHaveArrived(_sent, failure)) _unanswered++;
            if (!MayTryAnotherTask()) _only = task;
        }

        route.Tasks.Counters.Response(status, time.GetElapsedTime(_began));
        await RequestHandler.AnswerAsync(context, status, _task is null ? "the service has no healthy task" : null);
    }

    /// <summary>
    /// A URL that the service has responded to recently is harmless. Any other goes to at most two tasks, and never to the
    /// last one.
    /// </summary>
    private bool MayTryAnotherTask() =>
        _unanswered == 0 || route.Tasks.Answered.Contains(target) || (_unanswered == 1 && route.Tasks.Count > 2);

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
        CancellationToken cancellationToken)
    {
        _sent = proxyRequest;

        // Only the proxy says where a request came from.
        IHeaderDictionary given = httpContext.Request.Headers;
        string sent = RequestTarget.Rewrite(route.Spec, target, out string? stripped), address = client.ToString();
        given.Remove("Forwarded");
        RequestSyntax.RemoveImitations(given);
        Login.DashboardCookies.RemoveFrom(given);
        given["X-Forwarded-For"] = given["X-Real-Ip"] = address;
        given["X-Forwarded-Proto"] = httpContext.Request.Scheme;
        given["X-Forwarded-Host"] = given.Host;
        given["X-Forwarded-Port"] = httpContext.Request.IsHttps ? "443" : "80";
        given["X-Forwarded-Prefix"] = stripped;
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        foreach ((string name, string value) in route.RequestHeaders)
        {
            RemoveHeader(proxyRequest, name);
            if (value.Length > 0 && !proxyRequest.Headers.TryAddWithoutValidation(name, value))
                proxyRequest.Content?.Headers.TryAddWithoutValidation(name, value);
        }

        string scheme = route.Spec.Scheme == RouteScheme.Https ? "https" : "http";
        proxyRequest.RequestUri = new Uri($"{scheme}://{_task!.Host}:{route.Spec.Port}{sent}", in Verbatim);
    }

    public override ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse is null) return new(false);
        _isAnswered = true;
        route.Tasks.Answered.Add(target);
        long now = time.GetTimestamp();
        _task!.Counters.Response((int)proxyResponse.StatusCode, time.GetElapsedTime(_attemptBegan, now));
        route.Tasks.Counters.Response((int)proxyResponse.StatusCode, time.GetElapsedTime(_began, now));
        ValueTask<bool> copied =
            base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken); // completes at once
        IHeaderDictionary headers = httpContext.Response.Headers;

        // YARP leaves this header out.
        if (proxyResponse.Headers.NonValidated.TryGetValues(Hsts, out HeaderStringValues hsts))
            headers[Hsts] = hsts.ToString();
        SetHeaders(httpContext.Response, route);
        if (route.Spec.StickyCookie is { Length: > 0 } name && _cookie != _task.Cookie)
            headers.Append(
                "Set-Cookie",
                $"{name}={_task.Cookie}; Path=/; HttpOnly; "
                    + $"SameSite=Lax{(httpContext.Request.IsHttps ? "; Secure" : "")}");
        return copied;
    }

    public static void SetHeaders(HttpResponse response, LiveRoute route)
    {
        foreach ((string name, string value) in route.ResponseHeaders)
            response.Headers[name] = value.Length == 0 ? null : value;
    }

    /// <summary>Asking the wrong one of the two collections for a header throws.</summary>
    private static void RemoveHeader(HttpRequestMessage request, string name)
    {
        if (request.Headers.NonValidated.Contains(name)) request.Headers.Remove(name);
        else if (request.Content?.Headers.NonValidated.Contains(name) == true) request.Content.Headers.Remove(name);
    }

    /// <summary>Returns the status with which the request or its body was refused, such as 413.</summary>
    private static int? RefusalIn(Exception? failure) => failure switch
    {
        null => null,
        BadHttpRequestException refusal => refusal.StatusCode,
        AggregateException several => several.InnerExceptions.Select(RefusalIn).Max(),
        _ => RefusalIn(failure.InnerException),
    };

    private static ForwarderRequestConfig ConfigOf(TimeSpan timeout, bool isHttp2) => new()
    {
        ActivityTimeout = timeout,
        Version = isHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };
}
