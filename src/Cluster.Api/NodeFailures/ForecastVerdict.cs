using Cluster.Api.V1;

namespace Cluster.Api.NodeFailures;

public static class ForecastVerdict
{
    /// <summary>Derived from the lists, so that it covers only what the caller has asked for and may see.</summary>
    public static bool IsOutage(this FailureForecast forecast) =>
        !forecast.Quorum.Holds
        || forecast.Services.Any(static service => service.Outage)
        || forecast.Volumes.Any(static volume => volume.Outage);
}
