using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Routes;
using Cluster.Proxy.Hosting;

namespace Cluster.UnitTests.Routes.Edge;

/// <summary>A proxy for which the test plays the load balancer.</summary>
public abstract class BalancedProxy : RunningProxy
{
    protected const string Balancer = "127.0.0.1";

    /// <summary>Returns the status, and the client, scheme, host and port that the task was told.</summary>
    protected async Task<string> VisitAsync(string url, params string[] headers)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, url);
        foreach (string[] header in headers.Select(static line => line.Split(": ")))
        {
            request.Headers.TryAddWithoutValidation($"X-Forwarded-{header[0]}", header[1]);
        }

        using HttpResponseMessage response = await Client.SendAsync(request);
        string[] names = ["For", "Proto", "Host", "Port", "Uri"];
        IEnumerable<string> told = names.SelectMany(name =>
            response.Headers.TryGetValues($"Got-X-Forwarded-{name}", out var values) ? values : []
        );
        return string.Join(' ', told.Prepend($"{(int)response.StatusCode}"));
    }

    /// <summary>Sends routes without secrets. Those of the host label.org are as if they came from labels.</summary>
    protected Task RouteWithoutSecretsAsync(params string[] routes)
    {
        IEnumerable<RouteSpec> specs = routes
            .Select(static text => RouteSyntax.Parse(text).Value)
            .Select(route =>
                route with
                {
                    Port = route.Port > 0 ? route.Port : TaskPort,
                    Priority = route.Host == "label.org" ? 1 : 0,
                }
            );
        RoutedService web = new(
            new(new ServiceId(1), "web", [.. specs]),
            [(new TaskId(1), NetworkAddress.Parse("127.0.0.1"))]
        );
        IEnumerable<RoutedService> settings = Assigned
            .AsServices()
            .Select(static service => new RoutedService(service, []));
        return TellProxyAsync(new() { Routes = ProxySupervisor.Encode([web, .. settings]) });
    }
}
