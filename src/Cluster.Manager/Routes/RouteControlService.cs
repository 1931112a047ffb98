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
    ManagerEventLoop control, CertificateManager certifier, NodeProxies proxies, Authorizer authorizer)
    : V1.RouteControl.RouteControlBase
{
    public override Task<V1.ListRoutesResponse> ListRoutes(V1.ListRoutesRequest request, ServerCallContext context) =>
        Replies.Of(async () =>
    {
        StoreSnapshot view = await control.ReadForUserAsync(context.CancellationToken);
        RouteTable table = RouteCommands.TableOf(view);
        V1.ListRoutesResponse response = new()
        {
            Config = RouteCommands.SettingsOf(view).ToPublicProto(),
            Routes =
            {
                table.Services.SelectMany(
                    service => service.Id == DashboardRoute.Id ? [DescribeDashboard(view, table)] : Describe(view, table, service)),
            },
            Notes = { table.Notes.Select(
                static note => new V1.RouteRemark { Service = note.Service, Text = note.Text }) },
            NodeAddresses =
            {
                view.Nodes.SelectMany(static node => new[] { node.DataPathAddress, node.Status.NetworkAddress })
                    .Where(static address => !address.IsNone).Distinct().Select(static address => address.ToString()),
            },
        };
        if (!request.AskNodes || table.Services.IsEmpty) return response;
        response.NodeProblems.Add((await proxies.AskAsync(context.CancellationToken))
            .SelectMany(static node => node.Value.Problems.Select(problem => $"node {node.Key}: {problem}"))
            .Order(StringComparer.Ordinal));
        return response;
    });

    public override Task<V1.RouteConfig> UpdateRouteSettings(
        V1.UpdateRouteSettingsRequest request, ServerCallContext context) =>
        Replies.Of(async () => (await control.SubmitAsync(
            authorizer.CallerOf(context).Actor,
            transaction => RouteCommands.Configure(transaction, settings => settings.With(request.Config ?? new())),
            context.CancellationToken)).OrThrow().ToPublicProto());

    private IEnumerable<V1.ListedRoute> Describe(StoreSnapshot view, RouteTable table, ServiceRoutes service)
    {
        TaskRecord[] tasks =
            [.. view.TasksOfService(service.Id).Where(static task => task.DesiredState == TaskState.Running)];
        int healthy = tasks.Count(task => task.Status is { State: TaskState.Running, IsUnhealthy: false }
            && view.GetNode(task.NodeId) is { Status.State: not NodeState.Down });
        foreach (RouteSpec route in service.Routes.Where(static route => !route.IsStandIn()))
        {
            V1.ListedRoute listed = new()
            {
                Route = route.ToServedProto(),
                Service = service.Name,
                FromLabels =
                    !view.GetService(service.Id)!.Spec.Routes.Any(own => own with { Port = route.Port, Middlewares = route.Middlewares } == route),
                HealthyTasks = healthy,
                Tasks = tasks.Length,
            };
            if (route.EndsTls) AddCertificate(listed, view, table, route.Host);
            yield return listed;
        }
    }

    /// <summary>Its tasks are the managers.</summary>
    private V1.ListedRoute DescribeDashboard(StoreSnapshot view, RouteTable table)
    {
        string host = RouteCommands.SettingsOf(view).DashboardHost;
        V1.ListedRoute listed = new()
        {
            Route = (DashboardRoute.RouteOf(host) with { Tls = RouteTls.Required }).ToProto(),
            Service = DashboardRoute.ServiceName,
            HealthyTasks = view.Managers.Count(static node => node.Status.State != NodeState.Down),
            Tasks = view.Managers.Count(),
        };
        AddCertificate(listed, view, table, host);
        return listed;
    }

    private void AddCertificate(V1.ListedRoute listed, StoreSnapshot view, RouteTable table, string host)
    {
        string? own = table.Services.SelectMany(static service => service.Routes)
            .FirstOrDefault(route => route.Host == host && route.Certificate.Length > 0)?.Certificate;
        SiteValidity? validity =
            SiteValidity.Of(view.FindSecretByName(SecretKind.Secret, own ?? SiteFile.NameOf(host)));
        listed.CertificateError = own is null
            ? certifier.ErrorOf(host, RouteCommands.SettingsOf(view))
            : validity is null ? $"secret {own} contains no PEM certificate" : "";
        if (validity is null) return;
        listed.Issuer = own is not null ? $"secret {own}" : validity.Issuer.Length > 0 ? validity.Issuer : "cluster";
        listed.NotAfterTicks = validity.NotAfter.UtcTicks;
    }
}
