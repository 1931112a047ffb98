using Cluster.Control.Exposure;
using Cluster.Model.Addresses;

namespace Cluster.Control.NodeFailures;

/// <summary>Finds the services whose private port or route closes, because the last node with its address fails.</summary>
internal static class AddressOutcomes
{
    private const int MaxReasons = 5;

    /// <param name="services">The affected services, each judged by its tasks.</param>
    public static IEnumerable<ServiceForecast> Judge(
        StoreView before,
        StoreView after,
        IReadOnlyList<ServiceForecast> services
    )
    {
        Dictionary<ServiceId, ServiceForecast> judged = services.ToDictionary(static one => one.Service.Id);
        foreach (ServiceRecord service in before.LastingServices())
        {
            ServiceForecast? forecast = judged.GetValueOrDefault(service.Id);
            string[] reasons =
            [
                .. AddressesOf(before, service)
                    .Where(address => ListenChecks.NodesWith(before, address).Any())
                    .Where(address => !ListenChecks.NodesWith(after, address).Any())
                    .Select(static address => $"no remaining node has {ListenChecks.NameOf(address)}")
                    .Take(MaxReasons),
            ];
            if (reasons.Length > 0)
            {
                forecast ??= Unchanged(before, service);
                forecast = forecast with
                {
                    Effect = forecast.Effect == ServiceEffect.Stops ? ServiceEffect.Stops : ServiceEffect.Unreachable,
                    Reasons = [.. forecast.Reasons, .. reasons],
                };
            }

            if (forecast is not null)
            {
                yield return forecast;
            }
        }
    }

    /// <summary>Returns each node that is the only one with an address of the service.</summary>
    public static IEnumerable<NodeRecord> FindVitalNodes(StoreView view, ServiceRecord service) =>
        AddressesOf(view, service)
            .Select(address => ListenChecks.NodesWith(view, address).Take(2).ToArray())
            .Where(static nodes => nodes.Length == 1)
            .Select(static nodes => nodes[0]);

    /// <summary>A service that is not running, and would not start, loses nothing.</summary>
    private static ListenAddress[] AddressesOf(StoreView view, ServiceRecord service)
    {
        ListenAddress[] addresses = [.. ListenChecks.AddressesOf(service.Spec).Distinct()];
        return addresses.Length > 0 && (service.StartsOnDemand() || view.PlacedTasks(service).Length > 0)
            ? addresses
            : [];
    }

    private static ServiceForecast Unchanged(StoreView view, ServiceRecord service)
    {
        int running = view.PlacedTasks(service).Count(ForecastQueries.IsRunning);
        return new(service, ServiceEffect.Unreachable, running, running) { IsOfClone = view.IsOfClone(service) };
    }
}
