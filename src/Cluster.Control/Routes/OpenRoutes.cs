using Cluster.Model.Routes;
using Cluster.Traefik;

namespace Cluster.Control.Routes;

/// <summary>Refuses a change after which a site that works would answer 403, because the proxy cannot follow its rules.</summary>
public static class OpenRoutes
{
    private const int MaxNotes = 3;

    /// <summary>Runs a command, and undoes it if it closes a route.</summary>
    public static Result<T> Keep<T>(WorkingTransaction transaction, Func<Result<T>> command)
    {
        RouteTable before = RouteCommands.TableOf(transaction);
        ServiceId[] traefiks = [.. transaction.Services.Where(IsStoppedTraefik).Select(static service => service.Id)];
        ServiceId[] readable =
        [
            .. transaction
                .Services.Where(service =>
                    TraefikService.ConfiguresRoutes(service.Spec) && FindUnreadable(transaction, service) is null
                )
                .Select(static service => service.Id),
        ];
        Savepoint start = transaction.Mark();
        Result<T> result = command();
        if (
            !result.IsOk
            || (
                FindLostRules(transaction, traefiks, readable)
                ?? FindClosed(before, RouteCommands.TableOf(transaction))
                ?? FindLostSite(transaction, traefiks)
            )
                is not { } error
        )
        {
            return result;
        }

        transaction.RollbackTo(start);
        return error.With(ErrorReasons.ClosesRoute);
    }

    /// <summary>Whether a change to one service is worth the check.</summary>
    public static bool MayClose(StoreView view, ServiceSpec service) =>
        RouteCommands.SettingsOf(view).ReadsTraefikLabels || !service.Routes.IsEmpty;

    private static bool IsClosed(RouteSpec route) => !route.IsStandIn() && (route.IsClosed || route.LacksAuthService());

    private static bool IsOpen(RouteSpec route) => route.ReachesTasks() && !route.LacksAuthService();

    private static ClusterError? FindClosed(RouteTable before, RouteTable after)
    {
        RouteSpec[] closed = [.. after.Services.SelectMany(static service => service.Routes).Where(IsClosed)];
        closed = [.. closed.Except(before.Services.SelectMany(static service => service.Routes))];
        if (closed.Length == 0)
        {
            return null;
        }

        // A new route that is closed from the start takes nothing away, unless it outranks one of the same address.
        RouteSpec[] open = [.. after.Services.SelectMany(static service => service.Routes).Where(IsOpen)];
        IEnumerable<ClusterError> errors =
            from service in before.Services
            from route in service.Routes.Where(IsOpen)
            let stays = open.Any(other => RouteSyntax.AddressOf(other) == RouteSyntax.AddressOf(route))
            where closed.Any(other => stays ? Outranks(other, route) : Meet(other, route))
            select ClusterError.FailedPrecondition(
                $"route '{RouteSyntax.AddressOf(route)}' of service {service.Name} would close, so nothing was changed"
                    + Explain([.. after.Notes.Except(before.Notes)], service.Name)
            );
        return errors.FirstOrDefault();
    }

    private static bool Meet(RouteSpec one, RouteSpec other) =>
        one.TcpPort > 0 ? one.TcpPort == other.TcpPort : one.Overlaps(other);

    private static bool Outranks(RouteSpec closed, RouteSpec open)
    {
        // Refusing the closed router of one host would leave its requests to the wildcard, which it is to keep them from.
        bool isNarrower = open.Host.StartsWith('*') && closed.Host != open.Host && closed.Host != RouteSpec.AnyHost;
        bool takesAllPaths = closed is { Condition: "", Path: "" or "/" };
        return !isNarrower && takesAllPaths && closed.Priority > open.Priority && closed.Overlaps(open);
    }

    private static bool IsStoppedTraefik(ServiceRecord service) =>
        !service.Removing && TraefikService.IsStopped(service.Spec);

    /// <summary>Returns null for a Traefik that runs, and so reads its configuration itself.</summary>
    private static string? FindUnreadable(StoreView view, ServiceRecord service) =>
        IsStoppedTraefik(service) && TraefikService.ConfiguresRoutes(service.Spec)
            ? TraefikRouteTable.FindUnreadable(service.Spec, (file, variables) =>
                TraefikFiles.Find(view, file, variables)
            )
            : null;

    /// <summary>The routers of a file that cannot be read are in no table, so comparing tables would not miss them.</summary>
    private static ClusterError? FindLostRules(StoreView view, ServiceId[] stoppedBefore, ServiceId[] readableBefore)
    {
        RouteSettings settings = RouteCommands.SettingsOf(view);
        if (settings is { ReadsTraefikLabels: true, IsTraefikExtended: false })
        {
            return null;
        }

        IEnumerable<ClusterError> errors =
            from service in view.Services
            let isSwitching = !settings.ReadsTraefikLabels && !stoppedBefore.Contains(service.Id)
            where isSwitching || readableBefore.Contains(service.Id)
            let problem = FindUnreadable(view, service)
            where problem is not null
            select ClusterError.FailedPrecondition($"Traefik's sites would close, so nothing was changed: {problem}");
        return errors.FirstOrDefault();
    }

    /// <summary>A Traefik is stopped before the cluster reads its labels, so its sites are not in the table yet.</summary>
    private static ClusterError? FindLostSite(StoreView view, ServiceId[] stoppedBefore)
    {
        RouteSettings settings = RouteCommands.SettingsOf(view);
        ServiceRecord? stopped = view.Services.FirstOrDefault(service =>
            IsStoppedTraefik(service) && !stoppedBefore.Contains(service.Id)
        );
        if (stopped is null || settings.ReadsTraefikLabels)
        {
            return null;
        }

        settings = TraefikUpgrade.Confirm(view, settings with { ReadsTraefikLabels = true });
        RouteTable table = RouteCommands.Translate(view, RouteCommands.Candidates(view, settings), settings);
        return
            table.Services.FirstOrDefault(service => service.Id != stopped.Id && RouteProtection.IsClosed(service))
                is { } site
            ? ClusterError.FailedPrecondition(
                $"service {stopped.Spec.Name} was not stopped, because the routes of service {site.Name} would close"
                    + Explain(
                        [.. table.Notes.Where(note => note.Service == site.Name || note.Service == stopped.Spec.Name)],
                        site.Name
                    )
            )
            : null;
    }

    private static string Explain(RouteNote[] notes, string service) =>
        notes.Length == 0
            ? ""
            : $": {string.Join("; ", notes.OrderBy(note => note.Service != service).Take(MaxNotes).Select(static note => note.Text))}";
}
