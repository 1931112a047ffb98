using System.Net;
using Cluster.Model.Routes;

namespace Cluster.Model.Login;

/// <summary>
/// The route of the dashboard. Nodes pass its TLS connections through to a manager, so a worker has neither its key
/// nor the sessions of its users. It travels as the routes of a service without tasks, which a worker of an older
/// release accepts, and whose connections it closes.
/// </summary>
public static class DashboardRoute
{
    /// <summary>Users cannot give a name with a colon.</summary>
    public const string ServiceName = "cluster:dashboard";

    /// <summary>The name of the protocol from a node to a manager's port, in the TLS handshake.</summary>
    public const string Protocol = "cluster-dashboard/1";

    /// <summary>The byte with which a manager accepts a connection of <see cref="Protocol"/>.</summary>
    public const byte Accepted = 1;

    /// <summary>The socket in a node's run directory at which the daemon takes the proxy's connections.</summary>
    public const string RelaySocket = "dashboard-relay.sock";

    /// <summary>The names of the dashboard's cookies begin with this.</summary>
    public const string CookiePrefix = "__Host-cluster-";

    public static readonly ServiceId Id = new(UInt128.MaxValue - 2);

    public static bool IsValidHost(string host) =>
        RouteValidator.IsHost(host) && !host.StartsWith('*') && !IPAddress.TryParse(host, out _);

    public static RouteSpec RouteOf(string host) =>
        new()
        {
            Host = host,
            Port = RouteSpec.HttpsPort,
            Tls = RouteTls.Passthrough,
        };

    /// <summary>Adds the dashboard's routes, and removes those of services for the same host.</summary>
    /// <param name="table">The routes of services.</param>
    /// <param name="host">Empty if the dashboard has no route.</param>
    public static RouteTable WithDashboard(this RouteTable table, string host)
    {
        if (host.Length == 0)
        {
            return table;
        }

        RouteSpec redirect = RouteOf(host) with { Tls = RouteTls.Off, Redirect = RouteSpec.ToHttps };
        List<ServiceRoutes> services = [new(Id, ServiceName, [RouteOf(host), redirect])];
        List<RouteNote> notes = [.. table.Notes];
        foreach (ServiceRoutes service in table.Services)
        {
            ValueList<RouteSpec> kept = service.Routes.Where(route => route.Host != host).ToValueList();
            if (kept.Count < service.Routes.Count)
            {
                notes.Add(new(service.Name, $"routes for {host} are not used: it is the dashboard's host name"));
            }

            if (!kept.IsEmpty)
            {
                services.Add(service with { Routes = kept });
            }
        }

        return table with
        {
            Services = services.ToValueList(),
            Notes = notes.ToValueList(),
        };
    }
}
