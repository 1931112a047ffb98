using System.Net;
using Cluster.Api.Codec;
using Cluster.Model.Ids;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;
using Cluster.Model.Specs;
using Cluster.Proxy.Http;
using Cluster.Proxy.Routing;
using Cluster.Traefik;
using Microsoft.AspNetCore.Http;

namespace Cluster.UnitTests.Routes;

/// <summary>Builds services with Traefik's labels, and tells what the proxy's route map does with a request.</summary>
internal sealed class TraefikCluster
{
    public const string Login = "http.middlewares.login.basicauth.users=ann:$apr1$abcdefgh$0123456789012345678901";
    public const string Sso = "http.middlewares.sso.forwardauth.address=http://sso";
    public const string ToHttps = "http.middlewares.up.redirectscheme.scheme=https";

    private static readonly Cluster.Proxy.Middlewares.StepFactory Steps = new();

    private readonly Dictionary<LiveRoute, string> _owners = [];
    private readonly RouteMap _map;

    public TraefikCluster(params ServiceSpec[] services)
        : this(isExtended: false, services) { }

    public TraefikCluster(bool isExtended, params ServiceSpec[] services)
        : this(TraefikRouteTable.Of([.. services.Select(static spec => (default(ServiceId), spec))], true, isExtended))
    { }

    public TraefikCluster(RouteTable table)
    {
        Table = table;
        foreach (ServiceRoutes service in Table.Services)
        {
            TaskPool tasks = new(service.Name, TimeProvider.System);
            foreach (RouteSpec route in service.Routes)
            {
                _owners[new(route, tasks, Steps)] = service.Name;
            }
        }

        _map = new([.. _owners.Keys]);
    }

    public RouteTable Table { get; }

    public string Notes => string.Join('\n', Table.Notes.Select(static note => $"{note.Service}: {note.Text}"));

    /// <summary>An enabled service. Labels are given without <c>traefik.</c>.</summary>
    public static ServiceSpec Service(string name, params string[] labels)
    {
        Labels all = Labels.Empty.With("traefik.enable", "true");
        foreach (string[] pair in labels.Select(static label => label.Split('=', 2)))
        {
            all = all.With("traefik." + pair[0], pair[1]);
        }

        return new()
        {
            Name = name,
            Container = new() { Image = "web" },
            Labels = all,
        };
    }

    /// <summary>The service <c>site</c>, with a router of that name for a.org.</summary>
    public static ServiceSpec Site(params string[] labels) =>
        Service("site", ["http.routers.site.rule=Host(`a.org`)", .. labels]);

    /// <summary>A running Traefik that defines the middlewares above. Spaces separate ports and arguments.</summary>
    public static ServiceSpec Traefik(string ports, string arguments, params string[] labels) =>
        Service("door", [Login, Sso, ToHttps, .. labels]) with
        {
            Container = new() { Image = "traefik:v3", Args = [.. Words(arguments)] },
            Ports = [.. Words(ports).SelectMany(static port => PortSyntax.Parse(port).Value)],
        };

    /// <summary>Returns the service that gets an anonymous request, or the status with which the proxy responds.</summary>
    public string Visit(string url, string method = "GET", string header = "Accept:*/*")
    {
        Uri address = new(url, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        bool isSecure = address.Scheme == "https";
        DefaultHttpContext http = new()
        {
            Connection = { RemoteIpAddress = IPAddress.Parse("192.0.2.1") },
            Request =
            {
                Method = method,
                Host = new(address.Authority),
                QueryString = new(address.Query),
            },
        };
        new HeaderRules([header]).ApplyTo(http.Request.Headers);
        string target = address.PathAndQuery is ['/', ..] given ? given : "/";
        ProxiedRequest request = new(http, forwarder: null!, TimeProvider.System);
        LiveRoute? route = RequestTarget.Route(_map.Of(address.Host), ref target, isSecure, request);
        return route?.Spec switch
        {
            null => "404",
            { IsClosed: true } or { Allow.IsEmpty: false } => "403",
            { Tls: RouteTls.Required } or { Redirect: RouteSpec.ToHttps } when !isSecure => "30x",
            { Users.IsEmpty: false } => "401",
            var spec => spec.Middlewares.Select(StatusOf).OfType<string>().FirstOrDefault(_owners[route!]),
        };
    }

    /// <summary>Returns the cluster as a worker sees it that knows neither middlewares nor conditions.</summary>
    public TraefikCluster OnOlderWorker()
    {
        return new(Table with { Services = [.. Table.Services.Select(AsReceived)] });

        static ServiceRoutes AsReceived(ServiceRoutes service) =>
            service with
            {
                Routes = [.. service.ToProto().Routes.Select(WithOlderFields)],
            };

        static RouteSpec WithOlderFields(Cluster.Api.V1.Route route) =>
            route.ToModel() with
            {
                IsClosed = route.Closed,
                Middlewares = [],
                Condition = "",
            };
    }

    /// <summary>Returns the results over HTTP and over HTTPS.</summary>
    public string VisitBoth(string address) => $"{Visit("http://" + address)} {Visit("https://" + address)}";

    private static string? StatusOf(RouteMiddleware step) =>
        step switch
        {
            AllowList => "403",
            BasicAuth or ForwardAuth => "401",
            Redirect { To: RouteSpec.ToHttps } => "30x",
            _ => null,
        };

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
