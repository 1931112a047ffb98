using Cluster.Model.Routes.Middlewares;
using Cluster.Proxy.Cache;
using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Middlewares;

/// <summary>Turns the options of a route into the steps of its requests, and owns what the steps of all routes share.</summary>
internal sealed class StepFactory : IDisposable
{
    private readonly ResponseCache _cache = new();
    private readonly Compressors _compressors = new();

    public UpstreamClient Upstreams { get; } = new();

    public RequestStep Create(RouteSpec route)
    {
        RequestStep next = Forwarding.RunAsync;
        if (route.MaxBodyBytes > 0)
        {
            next = GuardSteps.LimitBody(route.MaxBodyBytes, next);
        }

        foreach (RouteMiddleware middleware in Enumerable.Reverse(InOrder(route)))
        {
            next = Create(middleware, next);
        }

        return route.IsGuarded() ? Admit(route, next) : next;
    }

    public void Dispose()
    {
        _cache.Dispose();
        Upstreams.Dispose();
    }

    /// <summary>Puts the route's own redirects and users among its middlewares.</summary>
    private static List<RouteMiddleware> InOrder(RouteSpec route)
    {
        List<RouteMiddleware> steps = [];
        if (route.Tls == RouteTls.Required)
        {
            steps.Add(new Redirect { To = RouteSpec.ToHttps, IsPermanent = true });
        }

        if (route.Redirect.Length > 0)
        {
            steps.Add(
                new Redirect
                {
                    From = route.RedirectFrom,
                    To = route.Redirect,
                    IsPermanent = route.IsPermanent,
                }
            );
        }

        steps.AddRange(route.Middlewares);
        if (!route.Users.IsEmpty)
        {
            int place = steps.FindIndex(static step => step is ForwardAuth or Caching);
            steps.Insert(place < 0 ? steps.Count : place, new BasicAuth { Users = route.Users });
        }

        return steps;
    }

    private static RequestStep ChangeHeaders(HeaderChanges changes, RequestStep next)
    {
        HeaderRules ofRequest = new(changes.Request);
        HeaderRules ofResponse = new(changes.Response);
        return request =>
        {
            ofRequest.ApplyTo(request.Http.Request.Headers);
            request.OnResponse(ofResponse.ApplyTo);
            return next(request);
        };
    }

    /// <summary>A client whose address is refused meets no step but the error pages.</summary>
    private RequestStep Admit(RouteSpec route, RequestStep next)
    {
        // A router has its allow list in this field only if that comes before its error pages.
        IEnumerable<ErrorPage> pages = route.Priority > 0 ? [] : route.Middlewares.OfType<ErrorPage>();
        RequestStep refuse = GuardSteps.RefuseAsync;
        foreach (ErrorPage page in pages.Reverse())
        {
            refuse = Create(page, refuse);
        }

        return request => request.Route!.Admits(request) ? next(request) : refuse(request);
    }

    private RequestStep Create(RouteMiddleware middleware, RequestStep next) =>
        middleware switch
        {
            Redirect options => new RedirectStep(options, next).RunAsync,
            Compression options => new CompressionStep(options, _compressors, next).RunAsync,
            Cors options => new CorsStep(options, next).RunAsync,
            Maintenance options => new PageSteps(options.Upstream, Upstreams).ForMaintenance(options, next),
            ErrorPage options => new PageSteps(options.Upstream, Upstreams).ForErrors(options, next),
            RateLimit options => LimitStep.Of(options, next).RunAsync,
            ConcurrencyLimit options => LimitStep.Of(options, next).RunAsync,
            ForwardAuth { Upstream: { IsMissing: true } missing } => request =>
                request.RespondAsync(
                    StatusCodes.Status403Forbidden,
                    $"forward auth: service {missing.Host} is not found"
                ),
            ForwardAuth options => new ForwardAuthStep(options, Upstreams, next).RunAsync,
            Caching options => new CacheStep(_cache, options, next).RunAsync,
            AllowList options => GuardSteps.Allow(options, next),
            BasicAuth options => GuardSteps.Authenticate(options, next),
            HeaderChanges options => ChangeHeaders(options, next),
            PathRewrite options => new PathRewriteStep(options).Before(next),
            _ => throw new ArgumentOutOfRangeException(nameof(middleware)),
        };
}
