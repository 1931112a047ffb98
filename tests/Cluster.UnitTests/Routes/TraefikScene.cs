using System.Text;
using Cluster.Control.Api;
using Cluster.Control.Routes;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.Traefik;

namespace Cluster.UnitTests.Routes;

/// <summary>A cluster that reads labels, with one stack of a stopped Traefik, its files and sites.</summary>
internal sealed class TraefikScene
{
    public const string Port = "http.services.site.loadbalancer.server.port=3000";
    public const string Web = "--providers.swarm --entrypoints.web.address=:80 --entrypoints.websecure.address=:443";
    public const string Ann = "ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=";

    private static readonly Labels OfStack = Labels.Empty.With(StackRecord.Label, "all");

    private readonly SortedDictionary<string, SecretSpec> _files = new(StringComparer.Ordinal);

    public TraefikScene(bool isExtended = true) =>
        Control.Do(t =>
            RouteCommands.Configure(t, settings =>
                settings with
                {
                    ReadsTraefikLabels = true,
                    IsTraefikExtended = isExtended,
                }
            )
        );

    public ControlScene Control { get; } = new();

    public TraefikCluster Cluster => new(RouteCommands.TableOf(Control.State));

    public static ServiceSpec Door(string arguments) => TraefikCluster.Traefik("80:80 443:443 5432:5000", arguments);

    public static ServiceSpec WithoutEnable(ServiceSpec service) =>
        service with
        {
            Labels = Labels.From(service.Labels.Items.Where(static label => label.Key != "traefik.enable")),
        };

    public static ServiceSpec On(string network, ServiceSpec service) =>
        service with
        {
            Networks = [new(network, default, [])],
        };

    public IEnumerable<RouteSpec> RoutesOf(string service) =>
        Cluster.Table.Services.Where(one => one.Name == service).SelectMany(static one => one.Routes);

    public TraefikScene WithFile(string path, string text, SecretKind kind = SecretKind.Config)
    {
        _files[path] = new()
        {
            Kind = kind,
            Labels = OfStack,
            Name = path.Split('/')[^1],
            Content = [.. Encoding.UTF8.GetBytes(text)],
        };
        return this;
    }

    /// <summary>Services without a network join <c>front</c>.</summary>
    public TraefikCluster Deploy(ServiceSpec door, params ServiceSpec[] sites)
    {
        ValueList<SecretReference> files =
        [
            .. _files.Select(static file => new SecretReference(
                file.Value.Kind,
                file.Value.Name,
                default,
                file.Key,
                0,
                0,
                SecretReference.DefaultMode
            )),
        ];
        door = TraefikService.Stop(door with { Container = door.Container with { Secrets = files } });
        StackSpec stack = new()
        {
            Name = "all",
            Networks = [new() { Name = "front", Labels = OfStack }, new() { Name = "back", Labels = OfStack }],
            Secrets = [.. _files.Values],
            Services =
            [
                .. sites
                    .Prepend(door)
                    .Select(static service => service.Networks.IsEmpty ? On("front", service) : service)
                    .Select(static service => service with { Labels = service.Labels.With(StackRecord.Label, "all") }),
            ],
        };
        Control.Do(t => StackCommands.Deploy(t, stack, prune: false, Control.Ids));
        return Cluster;
    }
}
