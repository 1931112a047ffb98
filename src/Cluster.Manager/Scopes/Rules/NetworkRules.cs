using Cluster.Api.Codec;
using Cluster.Api.V1;

namespace Cluster.Manager.Scopes.Rules;

/// <summary>The rules for overlay networks, and for routes.</summary>
internal static class NetworkRules
{
    public static IEnumerable<ScopeRule> All =>
        [
            new ScopeRule<GetNetworkRequest, GetNetworkResponse>("Control/GetNetwork")
            {
                Check = static (view, request) => view.ResolveNetwork(request.Network, id => request.Network = id),
            },
            new ScopeRule<ListNetworksRequest, ListNetworksResponse>("Control/ListNetworks")
            {
                Reduce = static (view, response) => response.Networks.Keep(view.Sees),
                Paging = new(
                    static page => page.NextAfterNetworkId,
                    static page => page.Networks.LastOrDefault()?.Id,
                    static (page, id) => page.NextAfterNetworkId = id,
                    static (request, id) => request.AfterNetworkId = id
                ),
            },
            new ScopeRule<CreateNetworkRequest, CreateNetworkResponse>("Control/CreateNetwork")
            {
                Check = CheckCreation,
            },
            new ScopeRule<RemoveNetworkRequest, RemoveNetworkResponse>("Control/RemoveNetwork")
            {
                Check = static (view, request) => view.RequireNetwork(request.NetworkId),
            },
            new ScopeRule<ListRoutesRequest, ListRoutesResponse>("RouteControl/ListRoutes") { Reduce = ReduceRoutes },
        ];

    private static ClusterError? CheckCreation(ScopedView view, CreateNetworkRequest request)
    {
        if (request.Spec is not { } spec)
        {
            return ClusterError.Invalid("spec: missing");
        }

        view.Adopt(spec.Name, spec.Labels);
        return view.Check(spec.ToModel());
    }

    /// <summary>The addresses of the nodes stay, since the DNS records of the routes must point at them.</summary>
    private static void ReduceRoutes(ScopedView view, ListRoutesResponse response)
    {
        bool Owns(string service) => view.Owns(view.Store.FindServiceByName(service));
        RouteConfig all = response.Config;
        response.Config = new()
        {
            AcmeServer = all.AcmeServer,
            Challenge = all.Challenge,
            TraefikLabels = all.TraefikLabels,
            TraefikExtended = all.TraefikExtended,
            SiteRoot = all.SiteRoot,
        };
        response.Routes.Keep(route => Owns(route.Service));
        response.Notes.Keep(note => Owns(note.Service));
        response.Notes.ForEach(note => note.Text = view.Redact(note.Text));
        response.NodeProblems.Clear();
    }
}
