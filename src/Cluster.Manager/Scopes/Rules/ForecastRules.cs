using Cluster.Api.NodeFailures;
using Cluster.Api.V1;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for forecasts. All stacks take part in one, and the caller sees the results for its own.</summary>
internal static class ForecastRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<ForecastFailureRequest, FailureForecast>("Forecasts/ForecastFailure")
            {
                Check = Check,
                Reduce = Reduce,
            },
            new ScopeRule<ListFailurePointsRequest, ListFailurePointsResponse>("Forecasts/ListFailurePoints")
            {
                Reduce = static (view, response) =>
                {
                    response.Points.ForEach(point => Reduce(view, point));
                    response.Unchecked += response.Points.Count(static point => point.Truncated && !point.IsOutage());
                    response.Points.Keep(static point => point.IsOutage());
                },
            },
        ];

    /// <summary>The handler refuses a request with both names before it looks up either.</summary>
    private static ClusterError? Check(ScopedView view, ForecastFailureRequest request)
    {
        if (request.Stack.Length > 0)
        {
            return view.ResolveStack(request.Stack, id => request.Stack = id);
        }

        return request.Service.Length > 0 ? view.ResolveService(request.Service, id => request.Service = id) : null;
    }

    private static void Reduce(ScopedView view, FailureForecast forecast)
    {
        forecast.Services.Keep(service => view.OwnsService(service.Id));
        forecast.Services.ForEach(service => view.Redact(service.Reasons));
        forecast.Volumes.Keep(volume => view.SeesVolume(volume.Name));
        forecast.Volumes.ForEach(volume => view.Redact(volume.Reasons));
    }
}
