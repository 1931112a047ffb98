using Cluster.Control.Routes;
using Cluster.Model.Login;
using Cluster.Model.Routes;

namespace Cluster.Control.Login;

/// <summary>Checks the host name of the dashboard's route against the routes and ports of services.</summary>
internal static class DashboardRouteChecks
{
    public static ClusterError? Check(StoreView view, string host)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return FeatureLevels.TooLow("the dashboard cannot have a route");
        }

        if (!DashboardRoute.IsValidHost(host))
        {
            return ClusterError.Invalid(
                "the dashboard's host must be a lower-case name such as cluster.example.com, without a scheme or port"
            );
        }

        RouteTable table = RouteCommands.TableOf(view);
        if (table.Services.FirstOrDefault(service => service.Routes.Any(route => route.Host == host)) is { } holder)
        {
            return ClusterError.FailedPrecondition(
                $"service {holder.Name} has a route for {host}: choose another host name for the dashboard"
            );
        }

        RouteTable own = new RouteTable([], []).WithDashboard(host);
        return view
            .Services.Where(static service => !service.Removing)
            .Select(service => RouteChecks.PortsOf(service.Spec, own))
            .FirstOrDefault(static error => error is not null);
    }
}
