namespace Cluster.Control.Exposure;

/// <summary>
/// A port or a route that a change opens to more clients. This is the only place that decides so, for updates,
/// deployments, their plans, removals and all rollbacks.
/// </summary>
/// <param name="Change">Names the port or route, its clients, and those that it had before.</param>
/// <param name="IsNew">True if it is only added, and lifts no restriction.</param>
public sealed record Opening(string Service, string Change, bool IsNew)
{
    /// <summary>In a stored message, it precedes the openings.</summary>
    public const string StoredMark = "; warning: ";

    private const int MaxStored = 5;

    /// <param name="view">Supplies the routes of all other services.</param>
    /// <param name="before">The services that the change replaces or removes.</param>
    /// <param name="after">The services that take their place.</param>
    public static IReadOnlyList<Opening> Find(
        StoreView view,
        IReadOnlyList<ServiceSpec> before,
        IReadOnlyList<ServiceSpec> after
    )
    {
        ILookup<string, PortSpec> ports = before
            .SelectMany(static service => service.Ports, static (service, port) => (service.Name, Port: port))
            .ToLookup(static one => one.Name, static one => one.Port, StringComparer.Ordinal);
        return
        [
            .. after.SelectMany(service => PortOpenings.Find(service, [.. ports[service.Name]])),
            .. RouteOpenings.Find(view, before, after),
        ];
    }

    /// <summary>Returns the warnings about a change that the user has written, and so knows what it adds.</summary>
    public static IEnumerable<string> OfUpdate(IEnumerable<Opening> openings) =>
        OfRollback(openings.Where(static one => !one.IsNew));

    /// <summary>Returns the warnings about removed services, whose guarded paths may fall to the route of another.</summary>
    /// <param name="view">The state before the removal.</param>
    public static IEnumerable<string> OfRemoval(StoreView view, IEnumerable<ServiceRecord> removed) =>
        OfUpdate(
            Find(
                view,
                [.. removed.Where(static service => !service.Removing).Select(static service => service.Spec)],
                []
            )
        );

    /// <summary>Returns the warnings about a rollback, which also reopens what has been removed since.</summary>
    public static IEnumerable<string> OfRollback(IEnumerable<Opening> openings) =>
        openings.Select(static one => one.ToString());

    /// <summary>Returns the end of the stored message of an automatic rollback, which has no caller to warn.</summary>
    /// <param name="kept">See <see cref="KeptRestrictions.Describe"/>.</param>
    internal static string Summarize(IReadOnlyList<Opening> openings, IEnumerable<string> kept)
    {
        string[] warnings = [.. OfRollback(openings.OrderBy(static one => one.IsNew)), .. kept];
        string named = string.Join("; ", warnings.Take(MaxStored));
        string more = warnings.Length > MaxStored ? $"; and {warnings.Length - MaxStored} more ports and routes" : "";
        return warnings.Length == 0 ? "" : StoredMark + named + more;
    }

    /// <summary>Returns "(it was …)", or null if the clients got through before.</summary>
    internal static string? DescribePast(string subject, IEnumerable<Reach> earlier, Reach now)
    {
        Reach[] reaches = [.. earlier.Distinct()];
        return reaches.Length == 0 || reaches.Any(one => one.Covers(now))
            ? null
            : $" ({subject} was {string.Join(" and ", reaches.AsEnumerable())})";
    }

    public override string ToString() => $"service {Service}: {Change}";
}
