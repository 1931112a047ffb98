using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Control.Routes;
using Cluster.Manager.Api;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Login;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Routes;

/// <summary>Lists the routes with what answers them, and changes the cluster's settings for routes.</summary>
internal sealed class RouteControlService(
    ManagerEventLoop control, CertificateManager certifier, RouteSettingChanges changes, NodeProxies proxies, Authorizer authorizer)
    : V1.RouteControl.RouteControlBase
{
    public override Task<V1.ListRoutesResponse> ListRoutes(V1.ListRoutesRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
    {
        StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
        RouteTable table = RouteCommands.TableOf(view);
        Dictionary<string, SitePlan> sites = certifier.Describe(view, table).ToDictionary(static site => site.Host);
        V1.ListRoutesResponse response = new()
        {
            Config = RouteCommands.SettingsOf(view).ToPublicProto(),
            Routes =
            {
                table.Services.SelectMany(
                    service => service.Id == DashboardRoute.Id ? [DescribeDashboard(view, sites)] : Describe(view, table, sites, service)),
            },
            Notes = { table.Notes.Concat(TraefikUpgrade.Preview(view)).Select(
                static note => new V1.RouteRemark { Service = note.Service, Text = note.Text }) },
            NodeAddresses =
            {
                view.Nodes.SelectMany(static node => new[] { node.DataPathAddress, node.Status.NetworkAddress })
                    .Concat(view.Nodes.SelectMany(static node => node.Description.Interfaces).SelectMany(static one => one.Addresses))
                    .Where(static address => !address.IsNone).Distinct().Select(static address => address.ToString()),
            },
        };
        response.Notes.Add(sites.Values.Where(static site => site.HasForeignCover).Select(site => NoteForeignCover(view, site)));
        if (!request.AskNodes || table.Services.IsEmpty) return response;
        response.NodeProblems.Add((await proxies.AskAsync(context.CancellationToken))
            .SelectMany(static node => node.Value.Problems.Select(problem => $"node {node.Key}: {problem}"))
            .Order(StringComparer.Ordinal));
        return response;
    });

    public override Task<V1.RouteConfig> UpdateRouteSettings(
        V1.UpdateRouteSettingsRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
    {
        Func<StoreView, RouteSettings, RouteSettings> change =
            await changes.PrepareAsync(control.Committed.Current, request.Config ?? new(), context.CancellationToken);
        return (await control.SubmitAsync(
            authorizer.CallerOf(context).Actor,
            transaction => RouteCommands.Configure(transaction, settings => change(transaction, settings)),
            context.CancellationToken)).OrThrow().ToPublicProto();
    });

    private static V1.RouteRemark NoteForeignCover(StoreSnapshot view, SitePlan site) => new()
    {
        Service = view.GetService(site.Service)?.Spec.Name ?? "",
        Text = $"{site.Host} does not use the certificate of another stack that covers it: to share a certificate, "
            + "store it with 'cluster secret create', outside stacks",
    };

    private static IEnumerable<V1.ListedRoute> Describe(
        StoreSnapshot view, RouteTable table, Dictionary<string, SitePlan> sites, ServiceRoutes service)
    {
        TaskRecord[] tasks =
            [.. view.TasksOfService(service.Id).Where(static task => task.DesiredState == TaskState.Running)];
        int healthy = tasks.Count(task => task.Status.IsReady
            && view.GetNode(task.NodeId) is { Status.State: not NodeState.Down });
        foreach (RouteSpec route in service.Routes.Where(static route => !route.IsStandIn()))
        {
            V1.ListedRoute listed = new()
            {
                Route = table.WithoutSecrets(route).ToServedProto(),
                Service = service.Name,
                FromLabels =
                    !view.GetService(service.Id)!.Spec.Routes.Any(own => own with { Port = route.Port, Middlewares = route.Middlewares } == route),
                HealthyTasks = healthy,
                Tasks = tasks.Length,
            };
            if (route.EndsTls) AddCertificate(listed, sites, route.Host);
            yield return listed;
        }
    }

    /// <summary>Its tasks are the managers.</summary>
    private static V1.ListedRoute DescribeDashboard(StoreSnapshot view, Dictionary<string, SitePlan> sites)
    {
        string host = RouteCommands.SettingsOf(view).DashboardHost;
        V1.ListedRoute listed = new()
        {
            Route = (DashboardRoute.RouteOf(host) with { Tls = RouteTls.Required }).ToProto(),
            Service = DashboardRoute.ServiceName,
            HealthyTasks = view.Managers.Count(static node => node.Status.State != NodeState.Down),
            Tasks = view.Managers.Count(),
        };
        AddCertificate(listed, sites, host);
        return listed;
    }

    private static void AddCertificate(V1.ListedRoute listed, Dictionary<string, SitePlan> sites, string host)
    {
        if (!sites.TryGetValue(host, out SitePlan? site)) return;
        IEnumerable<string> wildcardErrors = listed.Route.CertificateDomains.Select(domain => sites[domain])
            .Where(static wildcard => wildcard.Error.Length > 0).Select(static wildcard => $"{wildcard.Host}: {wildcard.Error}");
        listed.CertificateError = site.Error.Length > 0 ? site.Error : wildcardErrors.FirstOrDefault("");
        listed.Issuer = site.Issuer;
        listed.CertificateWildcard = site.Wildcard;
        listed.NotAfterTicks = site.Present?.NotAfter.UtcTicks ?? 0;
    }
}
