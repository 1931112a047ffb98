using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.Edge;

/// <summary>
/// Tells load balancers whether to send clients to this node. Faults of tasks and paths count only in comparison with
/// peers, because they may hit all nodes at once. One caller at a time updates it.
/// </summary>
internal sealed class HealthEndpoint
{
    private volatile string? _problem = "the proxy is starting";
    private bool _hasServed;

    public void Update(NodeHealth node, RouteMap map, ICollection<int> openPorts)
    {
        string? unserved = WhyNotServing(node, map, openPorts);
        _hasServed |= unserved is null && map.Routes.Count > 0;
        _problem = node switch
        {
            { IsStopping: true } => "the node is shutting down or leaving the cluster",
            { IsDrained: true } => "the node is drained",
            _ => unserved,
        };
    }

    public Task RespondAsync(HttpContext context, PeerComparison peers, RouteMap map)
    {
        string? problem = _problem ?? peers.FindProblem();
        peers.Report(context, map);
        string text = $"{problem ?? "ok"}\n";
        HttpResponse response = context.Response;
        response.StatusCode = problem is null ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        response.ContentType = "text/plain";
        response.ContentLength = text.Length;
        response.Headers.CacheControl = "no-store";
        return response.WriteAsync(text, context.RequestAborted);
    }

    /// <summary>The port of a TCP route does not count: one that is taken on all nodes must not take the sites down.</summary>
    private string? WhyNotServing(NodeHealth node, RouteMap map, ICollection<int> openPorts)
    {
        if (map.Routes.Any(static route => route.Spec.TcpPort == 0) && !openPorts.Contains(RouteSpec.HttpPort))
        {
            return "the proxy cannot listen on port 80";
        }

        bool endsTls = map.Routes.Any(static route => route.Spec.EndsTls);
        if (endsTls && !node.HasSecrets)
        {
            // The cluster's first route with TLS reaches all nodes before its certificate does.
            return _hasServed ? null : "the node has no certificates yet";
        }

        bool needsHttps = endsTls || map.HasPassthrough;
        return needsHttps && !openPorts.Contains(RouteSpec.HttpsPort) ? "the proxy cannot listen on port 443" : null;
    }
}

/// <summary>What clusterd has told the proxy about its node.</summary>
internal readonly record struct NodeHealth(bool IsStopping, bool IsDrained, bool HasSecrets);
