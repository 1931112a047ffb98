using System.Text.RegularExpressions;
using Cluster.Proxy.Routing;
using Cluster.Proxy.Tls;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Yarp.ReverseProxy.Forwarder;

namespace Cluster.Proxy.Http;

/// <summary>Finds the route of a request, applies its guards, and answers or forwards the request.</summary>
internal sealed class RequestHandler(
    Func<RouteMap> routes, Func<SiteSecrets> secrets, IHttpForwarder forwarder, TimeProvider time)
{
    private const string ChallengePath = "/.well-known/acme-challenge/";

    public Task HandleAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        string target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        if (target is not ['/', ..])
        {
            // Kestrel has checked that an absolute URL agrees with the Host header. The rest is CONNECT and OPTIONS *.
            if (!request.Path.HasValue) return AnswerAsync(context, HttpMethods.IsConnect(request.Method) ? 405 : 400);
            target = request.Path.ToUriComponent() + request.QueryString;
        }

        if (RequestSyntax.Refusal(request, target) is { } refusal) return AnswerAsync(context, refusal);
        if (secrets().Challenge is { } challenge && target == ChallengePath + challenge.Token)
            return context.Response.WriteAsync(challenge.KeyAuthorization, context.RequestAborted);
        LiveRoute[] candidates = routes().Of(HostOf(request));

        // A browser reuses the connection of another site whose wildcard certificate covers the dashboard. 421 makes it open a new one.
        if (request.IsHttps && candidates is [{ Tasks.IsDashboard: true }, ..])
            return AnswerAsync(context, StatusCodes.Status421MisdirectedRequest);
        return RequestTarget.Route(candidates, ref target, request.IsHttps) is { } route
            ? ServeAsync(context, route, target)
            : AnswerAsync(context, StatusCodes.Status404NotFound, "no route matches this host and path");
    }

    /// <summary>Answers with a short text of the proxy's own.</summary>
    public static Task AnswerAsync(HttpContext context, int status, string? reason = null)
    {
        string text = $"{status} {ReasonPhrases.GetReasonPhrase(status)}{(reason is null ? "" : ": ")}{reason}\n";
        HttpResponse response = context.Response;
        (response.StatusCode, response.ContentType, response.ContentLength) = (status, "text/plain", text.Length);
        return response.WriteAsync(text, CancellationToken.None);
    }

    public static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private static ReadOnlySpan<char> HostOf(HttpRequest request)
    {
        ReadOnlySpan<char> host = request.Headers.Host.ToString();
        return host.LastIndexOf(':') is >= 0 and var colon && host[^1] != ']' ? host[..colon] : host;
    }

    private Task ServeAsync(HttpContext context, LiveRoute route, string target)
    {
        (HttpRequest request, RouteSpec spec) = (context.Request, route.Spec);
        IPAddress client = Unmapped(context.Connection.RemoteIpAddress!);
        if (!route.Admits(client)) return RefuseAsync(context, route, StatusCodes.Status403Forbidden);
        if (!request.IsHttps && (spec.Tls == RouteTls.Required || spec.Redirect == RouteSpec.ToHttps))
            return RedirectAsync(context, route, $"https://{HostOf(request)}{target}",
                spec.IsPermanent || spec.Tls == RouteTls.Required);
        try
        {
            if (LocationOf(request, route, target) is { } location)
                return RedirectAsync(context, route, location, spec.IsPermanent);
        }
        catch (RegexMatchTimeoutException)
        {
            return RefuseAsync(context, route, StatusCodes.Status414UriTooLong);
        }

        if (spec.MaxBodyBytes > 0)
        {
            if (request.ContentLength > spec.MaxBodyBytes)
                return RefuseAsync(context, route, StatusCodes.Status413PayloadTooLarge);
            if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
                limit.MaxRequestBodySize = spec.MaxBodyBytes;
        }

        Forwarding forwarding = new(context, route, target, client, time);
        return route.Authentication is null
            ? forwarding.RunAsync(forwarder)
            : AuthenticateAsync(context, route, forwarding);
    }

    private async Task AuthenticateAsync(HttpContext context, LiveRoute route, Forwarding forwarding)
    {
        if (await route.Authentication!.AcceptsAsync(
            context.Request.Headers.Authorization.ToString(), context.RequestAborted))
        {
            await forwarding.RunAsync(forwarder);
            return;
        }

        context.Response.Headers.WWWAuthenticate = "Basic realm=\"Restricted\", charset=\"UTF-8\"";
        await RefuseAsync(context, route, StatusCodes.Status401Unauthorized);
    }

    private static string? LocationOf(HttpRequest request, LiveRoute route, string target)
    {
        if (route.Spec.Redirect is "" or RouteSpec.ToHttps) return null;
        if (route.RedirectFrom is not { } pattern)
            return route.Spec.Redirect.TrimEnd('/') + RequestTarget.Rewrite(route.Spec, target, out _);

        // A redirect of /login to HTTPS must hold for //login and /%6cogin too.
        string canonical = RequestTarget.Canonicalize(target);
        return Replace(target) ?? (canonical == target ? null : Replace(canonical));

        string? Replace(string spelling)
        {
            string url = $"{request.Scheme}://{request.Headers.Host}{spelling}";
            string location = pattern.Replace(url, route.Spec.Redirect);
            return location == url ? null : location;
        }
    }

    /// <summary>307 and 308 make a client repeat its method and body.</summary>
    private static Task RedirectAsync(HttpContext context, LiveRoute route, string location, bool isPermanent)
    {
        bool isRead = context.Request.Method is "GET" or "HEAD";
        context.Response.Headers.Location = location;
        return RefuseAsync(context, route, isPermanent ? isRead ? 301 : 308 : isRead ? 302 : 307);
    }

    private static Task RefuseAsync(HttpContext context, LiveRoute route, int status)
    {
        route.Tasks.Counters.Response(status, TimeSpan.Zero);
        Forwarding.SetHeaders(context.Response, route);
        return AnswerAsync(context, status);
    }
}
