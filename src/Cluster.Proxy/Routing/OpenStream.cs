using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.Routing;

/// <summary>A connection or a response that may last longer than the route that has admitted it.</summary>
internal sealed class OpenStream(LiveRoute route, IFeatureCollection connection)
{
    /// <summary>For the access log.</summary>
    public const string Refused = "the route has changed, and no longer admits the client";

    /// <summary>Returns the routes of its port or host, on all addresses.</summary>
    public required Func<RouteMap, LiveRoute[]> Candidates { get; init; }

    /// <summary>Returns the one that it would take if it began now.</summary>
    public required Func<LiveRoute[], LiveRoute?> Choose { get; init; }

    public required Predicate<LiveRoute> Admits { get; init; }

    public required Action Abort { get; init; }

    /// <summary>
    /// Whether its client is denied now, or its service's route exists only on other addresses. A route that was removed,
    /// or has moved to another service, refuses nobody.
    /// </summary>
    /// <param name="first">The candidates when it began.</param>
    public bool IsRefused(RouteMap map, LiveRoute[] first)
    {
        LiveRoute[] all = Candidates(map);
        if (all.SequenceEqual(first) && Edge.ConnectionArrival.Reaches(connection, route))
        {
            return false;
        }

        LiveRoute? now = Choose(RouteMap.Reached(all, connection));
        if (now is not null && !Admits(now))
        {
            return true;
        }

        LiveRoute[] elsewhere = Array.FindAll(all, other =>
            IsOfService(other) && !Edge.ConnectionArrival.Reaches(connection, other)
        );
        return !IsOfService(now) && Choose(elsewhere) is not null;
    }

    private bool IsOfService(LiveRoute? other) => other?.Tasks == route.Tasks;
}
