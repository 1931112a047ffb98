using System.Net.Http.Headers;
using Cluster.Proxy.Outliers;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace Cluster.Proxy.Http;

/// <summary>
/// Forwards one request to a task. It tries another task if no connection came about, or if the request only reads,
/// has no body, and got no response. Any other request may have had its effect, and is never repeated.
/// A request may itself have killed the task that did not answer, so <see cref="MayTryAnotherTask"/> limits its spread.
/// </summary>
internal sealed class Forwarding(ProxiedRequest proxied, HttpContext context, LiveRoute route, TimeProvider time) : HttpTransformer
{
    private const int MaxAttempts = 3;

    /// <summary>The client of a longer request may have left because its own upload was slow.</summary>
    private const int SmallBodyBytes = 64 << 10;
    private const string Hsts = "Strict-Transport-Security";

    /// <summary>Safe only together with <see cref="OutgoingRequestCheck"/>.</summary>
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    /// <summary>WebSockets, gRPC and server-sent events may be silent for long.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60), StreamTimeout = TimeSpan.FromHours(1);

    /// <summary>A request whose client gives up after this time counts as a slow response of the task.</summary>
    private static readonly TimeSpan LeastAbandoned = TimeSpan.FromSeconds(1);

    /// <summary>A client's timeout of one second begins before the proxy has the request.</summary>
    private static readonly TimeSpan LeastTimeout = TimeSpan.FromMilliseconds(900);

    private static readonly ForwarderRequestConfig Usual = ConfigOf(RequestTimeout, isHttp2: false);

    private long _attemptBegan;
    private string? _cookie;
    private bool _isAnswered;
    private HttpRequestMessage? _sent;

    /// <summary>The number of attempts in which a task may have received the request without answering.</summary>
    private int _unanswered;

    /// <summary>The only task that may get the request again, or null if any may.</summary>
    private Backend? _only;

    /// <summary>Null if the service has no other task.</summary>
    private ResponseWatch? _watch;

    public static Task RunAsync(ProxiedRequest request) => new Forwarding(request, request.Http, request.Route!, request.Time).RunAsync();

    private async Task RunAsync()
    {
        HttpRequest request = context.Request;
        bool isGrpc = proxied.IsGrpc, isUpgrade = proxied.IsUpgrade, hasBody = proxied.HasBody;
        bool isSmall = !isUpgrade && !hasBody;
        bool isRepeatable = isSmall && RequestDelivery.OnlyReads(request.Method);
        bool isStream = isGrpc || isUpgrade || request.Headers.Accept.ToString().Contains(ResponseStreams.EventType, StringComparison.Ordinal);
        TimeSpan timeout = route.Spec.Timeout > TimeSpan.Zero ? route.Spec.Timeout : isStream
            ? StreamTimeout
            : RequestTimeout;
        bool isHttp2 = isGrpc || (route.Spec.Scheme == RouteScheme.H2c && !isUpgrade);
        ForwarderRequestConfig config = timeout == RequestTimeout && !isHttp2 ? Usual : ConfigOf(timeout, isHttp2);
        RequestKind kind = isSmall && !isStream ? RequestKind.Small : RequestKind.Stream;
        if (hasBody && !isHttp2) kind = RequestKind.Upload;
        if (route.Spec.StickyCookie.Length > 0) _cookie = request.Cookies[route.Spec.StickyCookie];

        int status = StatusCodes.Status503ServiceUnavailable;
        string reason = "the service has no healthy task";
        for (int attempt = 0; attempt < MaxAttempts
            && await route.Tasks.Waiting.PassAsync(route.Spec.Port, context.RequestAborted)
            && route.Tasks.Acquire(route.Spec.Port, attempt == 0 ? _cookie : _only?.Cookie) is { } task; attempt++)
        {
            if (_only is not null && task != _only)
            {
                task.Release();
                break;
            }

            context.Response.StatusCode = StatusCodes.Status200OK;
            proxied.Backend = task;
            _attemptBegan = time.GetTimestamp();
            _watch = Watch(task, mayRepeat: isRepeatable && attempt + 1 < MaxAttempts);
            ForwarderError error;
            try
            {
                // The transformer replaces this prefix.
                error = await proxied.Forwarder.SendAsync(
                    context, "http://task/", task.ClientFor(kind), config, this, _watch?.Withdrawal ?? CancellationToken.None);
            }
            finally
            {
                _watch?.Dispose();
                task.Release();
            }

            if (_watch is { IsWithdrawn: true })
            {
                task.Counters.Error();
                _unanswered++;
                continue;
            }

            if (error == ForwarderError.None) return;
            Exception? failure = context.Features.Get<IForwarderErrorFeature>()?.Exception;
            reason = ForwardingFailure.Describe(error, failure, route.Spec.Port, timeout);
            if (_isAnswered || context.Response.HasStarted)
            {
                proxied.Reason ??= reason;
                return;
            }

            if (context.RequestAborted.IsCancellationRequested)
            {
                proxied.Reason = ForwardingFailure.ClientLeft;
                context.Response.StatusCode = StatusCodes.Status499ClientClosedRequest;
                CountAbandoned(task, mayTimeOut: !isStream && (!hasBody || request.ContentLength <= SmallBodyBytes));
                return;
            }

            status = ForwardingFailure.RefusalIn(failure)?.StatusCode ?? context.Response.StatusCode;
            if (failure is BadHttpRequestException) break;
            if (status >= StatusCodes.Status500InternalServerError) task.Counters.Error();
            bool isUnsent = RequestDelivery.IsUnsent(_sent, failure);
            if (!isUnsent && error is ForwarderError.Request or ForwarderError.RequestTimedOut) CountFailure(task);
            if (error != ForwarderError.Request || !(isUnsent || isRepeatable)) break;
            if (RequestDelivery.MayHaveArrived(_sent, failure)) _unanswered++;
            if (!MayTryAnotherTask(_unanswered)) _only = task;
        }

        await (proxied.Backend is null ? proxied.ExplainAsync(status, reason) : proxied.RespondAsync(status, reason));
    }

    private ResponseWatch? Watch(Backend task, bool mayRepeat)
    {
        if (route.Tasks.Count < 2) return null;
        bool isSticky = task.Cookie == _cookie;
        bool mayWithdraw = mayRepeat && !isSticky && MayTryAnotherTask(_unanswered + 1);
        return new(task, route, route.Tasks.Times.LimitFor(context.Request), mayWithdraw, time);
    }

    private void CountFailure(Backend task) => route.Tasks.Outliers.AddFailure(task, route, proxied.Client);

    /// <summary>For the task it is a slow response. For the service it is a failure, unless it may have been a long poll.</summary>
    private void CountAbandoned(Backend task, bool mayTimeOut)
    {
        TimeSpan waited = time.GetElapsedTime(_attemptBegan);
        if (waited >= LeastAbandoned) task.Counters.Response(StatusCodes.Status499ClientClosedRequest, waited);
        route.Tasks.Outliers.Suspect(task, route);
        if (!mayTimeOut || waited < LeastTimeout || !route.Tasks.Times.IsOverdue(context.Request, waited)) return;
        route.Tasks.Counters.Response(StatusCodes.Status499ClientClosedRequest, waited);
        route.Tasks.Counters.Error();
        CountFailure(task);
    }

    /// <summary>
    /// A URL that the service has responded to recently is harmless. Any other goes to at most two tasks, and never to the
    /// last one.
    /// </summary>
    private bool MayTryAnotherTask(int unanswered) =>
        unanswered == 0 || route.Tasks.Answered.Contains(proxied.Target) || (unanswered == 1 && route.Tasks.Count > 2);

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
        CancellationToken cancellationToken)
    {
        _sent = proxyRequest;
        string sent = RequestTarget.Rewrite(route.Spec, proxied.Target, out string? stripped);
        if (stripped is not null) httpContext.Request.Headers["X-Forwarded-Prefix"] = stripped;
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        Upgrades.Offer(httpContext, proxyRequest);
        foreach ((string name, string value) in route.RequestHeaders.Items)
        {
            RemoveHeader(proxyRequest, name);
            if (value.Length > 0 && !proxyRequest.Headers.TryAddWithoutValidation(name, value))
                proxyRequest.Content?.Headers.TryAddWithoutValidation(name, value);
        }

        string scheme = route.Spec.Scheme == RouteScheme.Https ? "https" : "http";
        proxyRequest.RequestUri = new Uri($"{scheme}://{proxied.Backend!.Host}:{route.Spec.Port}{sent}", in Verbatim);
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        _watch?.Dispose();
        if (proxyResponse is null || _watch is { IsWithdrawn: true }) return false;
        ResponseFraming.Repair(proxyResponse);
        Upgrades.Check(proxyResponse, _sent!);
        await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        Backend task = proxied.Backend!;
        _isAnswered = true;
        route.Tasks.Answered.Add(proxied.Target);
        if (OutlierDetector.IsGatewayError((int)proxyResponse.StatusCode)) CountFailure(task);
        else route.Tasks.Outliers.AddSuccess(task);
        long now = time.GetTimestamp();
        route.Tasks.Times.Add(httpContext.Request, time.GetElapsedTime(_attemptBegan, now));
        task.Counters.Response((int)proxyResponse.StatusCode, time.GetElapsedTime(_attemptBegan, now));
        route.Tasks.Counters.Response((int)proxyResponse.StatusCode, time.GetElapsedTime(proxied.Began, now));
        IHeaderDictionary headers = httpContext.Response.Headers;

        // YARP leaves this header out.
        if (proxyResponse.Headers.NonValidated.TryGetValues(Hsts, out HeaderStringValues hsts))
            headers[Hsts] = hsts.ToString();
        ResponseFraming.RemoveConnectionHeaders(proxyResponse, headers);
        if (proxied.TakesResponse?.Invoke(headers) == true) return false;
        route.ResponseHeaders.ApplyTo(headers);
        if (route.Spec.StickyCookie is { Length: > 0 } name && _cookie != task.Cookie)
            headers.Append(
                "Set-Cookie",
                $"{name}={task.Cookie}; Path=/; HttpOnly; "
                    + $"SameSite=Lax{(httpContext.Request.IsHttps ? "; Secure" : "")}");
        if (proxied.GetsErrorPage) return false;
        bool isSwitch = proxyResponse.StatusCode == HttpStatusCode.SwitchingProtocols;
        if (isSwitch || headers.ContentLength is null) proxied.Guard?.Begin(proxied);
        if (isSwitch) return true;
        if (!ResponseStreams.IsEventStream(headers))
            return await ResponseStreams.WaitForBodyAsync(proxied, proxyResponse, cancellationToken);
        await ResponseStreams.CopyEventsAsync(proxied, proxyResponse, route.Spec.Timeout > TimeSpan.Zero ? route.Spec.Timeout : StreamTimeout);
        return false;
    }

    /// <summary>Asking the wrong one of the two collections for a header throws.</summary>
    private static void RemoveHeader(HttpRequestMessage request, string name)
    {
        if (request.Headers.NonValidated.Contains(name)) request.Headers.Remove(name);
        else if (request.Content?.Headers.NonValidated.Contains(name) == true) request.Content.Headers.Remove(name);
    }

    private static ForwarderRequestConfig ConfigOf(TimeSpan timeout, bool isHttp2) => new()
    {
        ActivityTimeout = timeout,
        Version = isHttp2 ? HttpVersion.Version20 : HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };
}
