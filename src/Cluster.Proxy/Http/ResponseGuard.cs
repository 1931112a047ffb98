using Cluster.Proxy.Edge;
using Cluster.Proxy.Middlewares;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Http;

/// <summary>Keeps how a request was routed, so that a response without an end can be judged again by later routes.</summary>
/// <param name="host">The host and the target as they arrived. Steps may change both.</param>
internal sealed class ResponseGuard(
    OpenStreams streams,
    RouteMap map,
    ForwardedRouting routing,
    string host,
    string target
) : IDisposable
{
    private IDisposable? _watch;

    /// <summary>Call it when the task's response begins. No step changes the request after that.</summary>
    public void Begin(ProxiedRequest request)
    {
        _watch ??= streams.Watch(
            new OpenStream(request.Route!, request.Http.Features)
            {
                Candidates = later => later.Of(ProxiedRequest.WithoutPort(host)),
                Choose = candidates => routing.Find(candidates, target).Route,
                Admits = route => GuardSteps.Admits(route, request),
                Abort = () =>
                {
                    request.Reason = OpenStream.Refused;
                    request.Http.Abort();
                },
            },
            map
        );
    }

    public void Dispose() => _watch?.Dispose();
}
