using Cluster.Control.NodeFailures;
using Cluster.Control.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Routes;

namespace Cluster.Control.Protection;

/// <summary>
/// Decides what is unprotected, for <c>doctor --production</c>, <c>status</c> and the dashboard. Every gap can be closed, and
/// a legitimate choice that a user has stated for one service, mount or route is none. Pure.
/// </summary>
public static class ProtectionRules
{
    /// <summary>Returns the gaps of the whole cluster first, then those of data, sites and services.</summary>
    /// <param name="view">The state.</param>
    /// <param name="routes">The routes in effect.</param>
    /// <param name="sites">The certificates of their hosts.</param>
    public static IReadOnlyList<Gap> Find(StoreSnapshot view, RouteTable routes, IEnumerable<SiteCertificate> sites)
    {
        if (view.Cluster is not { } cluster)
        {
            return [];
        }

        ServiceRecord[] services =
        [
            .. view.LastingServices()
                .Where(service => !IsOwnJob(service.Spec) && !view.IsOfClone(service))
                .OrderBy(static service => service.Spec.Name, StringComparer.Ordinal),
        ];
        DataInventory data = view.DataOf(services);
        RouteGaps ofRoutes = new(view, routes, services);
        return
        [
            .. ClusterGaps.Find(view, cluster),
            .. BackupGaps.Find(view, data),
            .. DataGaps.Find(view, data, services),
            .. ofRoutes.FindUntrusted(sites),
            .. ofRoutes.FindPlain(),
            .. ServiceGaps.Find(view, services),
        ];
    }

    private static bool IsOwnJob(ServiceSpec service) =>
        BackupLabels.IsBackup(service) || BackupLabels.DrillOf(service) is not null;
}
