using Cluster.Model.Routes.Middlewares;
using Cluster.Proxy.Http;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;

namespace Cluster.Proxy.Middlewares;

/// <summary>The steps that refuse a request for its address, its password or its size.</summary>
internal static class GuardSteps
{
    private const string NotAllowed = "the client's address is not allowed";
    private const string Closed = "the route is closed: 'cluster route ls' says why";

    public static Task RefuseAsync(ProxiedRequest request) =>
        request.RespondAsync(StatusCodes.Status403Forbidden, request.Route!.Spec.IsClosed ? Closed : NotAllowed);

    public static RequestStep Allow(AllowList options, RequestStep next)
    {
        Subnets allowed = new(options.Subnets);
        return request => Admits(options, allowed, request) ? next(request) : RefuseAsync(request);
    }

    /// <summary>Whether a request would pass all checks of its address on this route.</summary>
    public static bool Admits(LiveRoute route, ProxiedRequest request) =>
        route.Admits(request)
        && route.Spec.Middlewares.OfType<AllowList>().All(list => Admits(list, new(list.Subnets), request));

    public static RequestStep Authenticate(BasicAuth options, RequestStep next)
    {
        BasicAuthentication users = new(options.Users);
        IdentityHeaders identity = new([options.UserHeader], pattern: "");
        return async request =>
        {
            IHeaderDictionary headers = request.Http.Request.Headers;
            string login = headers.Authorization.ToString();
            if (!await users.AcceptsAsync(login, request.Http.RequestAborted))
            {
                request.Http.Response.Headers.WWWAuthenticate = ChallengeOf(options, request.Route!.Spec);
                string reason = login.Length == 0 ? "basic auth: no password" : "basic auth: wrong user or password";
                await request.RespondAsync(StatusCodes.Status401Unauthorized, reason);
                return;
            }

            if (options.UserHeader.Length > 0)
            {
                identity.RemoveFrom(headers);
                headers[options.UserHeader] = BasicAuthentication.UserOf(login);
            }

            await next(request);
        };
    }

    public static RequestStep LimitBody(long maxBytes, RequestStep next) =>
        request =>
        {
            if (request.Http.Request.ContentLength > maxBytes)
            {
                return request.RespondAsync(StatusCodes.Status413PayloadTooLarge, "the body is larger than max-body");
            }

            if (request.Http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            {
                limit.MaxRequestBodySize = maxBytes;
            }

            return next(request);
        };

    private static bool Admits(AllowList options, Subnets allowed, ProxiedRequest request)
    {
        if (!options.IsForForwardedClient)
        {
            return allowed.Contains(request.Peer);
        }

        bool isForwarded = !request.Client.Equals(request.Peer);
        return isForwarded && allowed.Contains(request.Client);
    }

    /// <summary>Browsers keep passwords by realm, so a router has the one that it had in Traefik.</summary>
    private static string ChallengeOf(BasicAuth options, RouteSpec route)
    {
        if (options.Realm.Length > 0)
        {
            return $"Basic realm={HeaderUtilities.EscapeAsQuotedString(options.Realm)}";
        }

        return route.Priority > 0 ? "Basic realm=\"traefik\"" : "Basic realm=\"Restricted\", charset=\"UTF-8\"";
    }
}
