using System.Collections.Immutable;
using Cluster.Control.Allocator;
using Cluster.Control.Api;
using Cluster.Model.Login;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;
using Cluster.Traefik;

namespace Cluster.Control.Routes;

/// <summary>Reads the routes of the cluster, and changes their settings and the secrets of sites.</summary>
public static class RouteCommands
{
    private const int MaxText = 64 << 10;

    internal static ClusterError TooOld => FeatureLevels.TooLow("the cluster cannot have routes");

    public static RouteSettings SettingsOf(StoreView view) => view.Cluster?.Routes ?? RouteSettings.Default;

    /// <summary>
    /// Returns the routes in effect. An automatic rollback can bring back a conflict; the older service wins.
    /// </summary>
    public static RouteTable TableOf(StoreView view) =>
        Production.ProductionDefaults.WithRedirects(view, Translate(view, Candidates(view))).WithDashboard(SettingsOf(view).DashboardHost)
            .WithUpstreams(view.Services);

    /// <summary>Returns the routes that these services would have, by default under the cluster's settings.</summary>
    internal static RouteTable Translate(StoreView view, IReadOnlyList<(ServiceId Id, ServiceSpec Spec)> services, RouteSettings? settings = null)
    {
        settings ??= SettingsOf(view);
        RouteTable table = TraefikRouteTable.Of(
            services, settings.ReadsTraefikLabels, settings.IsTraefikExtended, (file, variables) => TraefikFiles.Find(view, file, variables));
        return settings.IsTraefikExtended ? TraefikPortChecks.WithoutTakenPorts(view, table, services) : table;
    }

    public static Result<RouteSettings> Configure(
        WorkingTransaction transaction, Func<RouteSettings, RouteSettings> change)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        RouteSettings settings = change(cluster.Routes);
        if (settings == cluster.Routes) return settings;
        if (cluster.FeatureLevel < FeatureLevels.Second) return TooOld;
        if (Validate(settings) is { } problem) return ClusterError.Invalid(problem);
        if (settings.Proxy != cluster.Routes.Proxy && cluster.FeatureLevel < FeatureLevels.Third)
            return FeatureLevels.TooLow("the proxies' settings cannot be changed");
        if (EdgeChecks.Check(transaction, settings.Proxy) is { } refused) return refused;
        if (AcmeChecks.Check(transaction, settings.Acme) is { } unusable) return unusable;
        bool hasNewDashboardHost = settings.DashboardHost.Length > 0 && settings.DashboardHost != cluster.Routes.DashboardHost;
        if (hasNewDashboardHost && Login.DashboardRouteChecks.Check(transaction, settings.DashboardHost) is { } unfit) return unfit;
        bool becomesExtended = settings.IsTraefikExtended && !cluster.Routes.IsTraefikExtended;
        if (becomesExtended || (settings.ReadsTraefikLabels && !cluster.Routes.ReadsTraefikLabels))
        {
            RouteTable table = Translate(transaction, Candidates(transaction, settings), settings);
            foreach (ServiceRecord service in transaction.Services.Where(static service => !service.Removing))
            {
                if (RouteChecks.PortsOf(service.Spec, table) is { } taken) return taken;
            }
        }

        transaction.Put(cluster with { Routes = settings });
        return settings;
    }

    /// <summary>Stores one of the cluster's own secrets, or removes it if the content is empty.</summary>
    /// <param name="issuer">The URL of the ACME server that has issued a certificate; else empty.</param>
    /// <param name="source">The name of the secret of which the content is a copy; else empty.</param>
    public static Result<bool> Store(
        WorkingTransaction transaction, string name, ImmutableArray<byte> content, string issuer, IIdSource ids, string source = "")
    {
        SecretRecord? present = transaction.FindSecretByName(SecretKind.Secret, name);
        if (content.IsEmpty)
        {
            if (present is not null && !transaction.IsSecretUsed(present.Id)) transaction.Delete(present);
            return true;
        }

        Labels labels = issuer.Length == 0 ? Labels.Empty : Labels.Empty.With(SiteFile.IssuerLabel, issuer);
        if (source.Length > 0) labels = labels.With(SiteFile.SourceLabel, source);
        transaction.Put(present is null
            ? new SecretRecord { Id = new(ids.Next()), Kind = SecretKind.Secret, Name = name, Labels = labels,
                Content = content }
            : present with { Labels = labels, Content = content, Revision = present.Revision + 1 });
        return true;
    }

    /// <summary>Whether a service comes, goes or gets another spec. Any service may be the one that a middleware names.</summary>
    internal static bool ChangesSpec(Change change)
    {
        return SpecOf(change.Before) != SpecOf(change.After);

        static ServiceSpec? SpecOf(object? row) => row is ServiceRecord { Removing: false } service ? service.Spec : null;
    }

    /// <summary>In the extended translation, the URL of a Traefik service can name any service.</summary>
    internal static bool IsCandidate(ServiceSpec spec, RouteSettings settings) =>
        TraefikRouteTable.DependsOn(spec, settings.ReadsTraefikLabels) || (settings.IsTraefikExtended && spec.Container.OneOff is null);

    /// <summary>Returns the services on which the routes depend, oldest first.</summary>
    internal static List<(ServiceId Id, ServiceSpec Spec)> Candidates(StoreView view, RouteSettings? settings = null)
    {
        settings ??= SettingsOf(view);
        return [.. view.Services.Where(
            service => !service.Removing && IsCandidate(service.Spec, settings))
            .OrderBy(static service => service.Meta.CreatedVersion)
            .Select(static service => (service.Id, service.Spec))];
    }

    private static string? Validate(RouteSettings settings) => settings switch
    {
        _ when settings.AcmeServer.Length + settings.AcmeEmail.Length + settings.AcmeRoots.Length > MaxText =>
            $"the ACME settings are longer than {MaxText} characters",
        { AcmeServer: { Length: > 0 } server } when !Uri.TryCreate(server, UriKind.Absolute, out Uri? url)
            || url.Scheme != "https" =>
            $"ACME server '{server}' is not the https URL of a directory",
        { AcmeEmail: { Length: > 0 } email } when email.Split('@') is not [{ Length: > 0 }, { Length: > 0 }] =>
            $"'{email}' is not an email address",
        _ when !Enum.IsDefined(settings.Proxy.AccessLog) => "access_log: this version supports on, errors and off",
        _ when !Enum.IsDefined(settings.Challenge) => "this version does not support the challenge type",
        _ => null,
    };
}

/// <summary>Checks the routes and ports of a service against those of the other services.</summary>
internal static class RouteChecks
{
    public static ClusterError? Check(StoreView view, ServiceSpec spec)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Second })
            return spec.Routes.IsEmpty ? null : RouteCommands.TooOld;
        if (MiddlewareChecks.Check(view, spec) is { } unfit) return unfit;
        bool readsLabels = RouteCommands.SettingsOf(view).ReadsTraefikLabels;
        bool isRouted = RouteTable.MayHaveRoutes(spec, readsLabels);
        if (!isRouted && spec.Ports.IsEmpty) return null;
        List<(ServiceId Id, ServiceSpec Spec)> services = RouteCommands.Candidates(view);
        services.RemoveAll(other => other.Spec.Name == spec.Name);
        RouteTable table = RouteCommands.Translate(view, [.. services, (default, spec)]).WithDashboard(RouteCommands.SettingsOf(view).DashboardHost);
        if (PortsOf(spec, table) is { } taken) return taken;
        if (!isRouted) return null;

        // The service's own routes, as they would be if no other service had any.
        RouteTable own = RouteCommands.Translate(view, [(default, spec), .. services]);
        own = own with { Services = [.. own.Services.Where(service => service.Name == spec.Name)] };
        foreach (RouteSpec route in own.Services.SelectMany(static service => service.Routes))
        {
            if (ProblemOf(view, spec, route, table) is { } problem)
                return ClusterError.FailedPrecondition(
                    $"service {spec.Name}: route '{RouteSyntax.AddressOf(route)}' {problem}");
        }

        return view.Services.Where(other => !other.Removing && other.Spec.Name != spec.Name)
            .Select(other => PortsOf(other.Spec, own)).FirstOrDefault(static error => error is not null);
    }

    /// <summary>Refuses a service's published ports if the proxies need one of them.</summary>
    public static ClusterError? PortsOf(ServiceSpec spec, RouteTable table) => (
        from port in spec.Ports
        where port.Protocol == PortProtocol.Tcp
        from service in table.Services
        from route in service.Routes
        where route.NodePorts.Contains(port.PublishedPort)
        select ClusterError.FailedPrecondition(
            $"service {spec.Name} publishes port {port.PublishedPort}/tcp, which the nodes need for route "
                + $"'{RouteSyntax.AddressOf(route)}' of service {service.Name}: {AdviceFor(spec)}"))
        .FirstOrDefault();

    private static string AdviceFor(ServiceSpec publisher) => TraefikService.IsTraefik(publisher)
        ? "deploy it with 'cluster stack deploy --stop-traefik'. Its middlewares protect routes only while the service exists"
        : "publish another port, or use only routes";

    /// <summary>Refuses to remove a secret that has the certificate or key of a route.</summary>
    public static ClusterError? Removal(StoreView view, SecretRecord secret) => secret.Kind == SecretKind.Secret
        && view.Services.FirstOrDefault(service => !service.Removing
            && service.Spec.Routes.Any(
                route => route.Certificate == secret.Name || route.Key == secret.Name)) is { } user
        ? ClusterError.FailedPrecondition($"secret {secret.Name} is in use by a route of service {user.Spec.Name}")
        : null;

    private static string? ProblemOf(StoreView view, ServiceSpec spec, RouteSpec route, RouteTable table)
    {
        if (route.Host.Length > 0 && route.Host == RouteCommands.SettingsOf(view).DashboardHost)
            return "has the dashboard's host name: use another one";

        // Many stacks for Traefik bring the same redirect to HTTPS; it does not matter whose is used.
        bool IsRival(RouteSpec other) =>
            route.ConflictsWith(other) && !(route.Redirect == RouteSpec.ToHttps && other.Redirect == RouteSpec.ToHttps);
        if (table.Services.FirstOrDefault(other => other.Name != spec.Name && other.Routes.Any(IsRival)) is { } holder)
            return $"is already used by service {holder.Name}: use another host or path";
        if (FindPortProblem(view, route) is { } reserved) return reserved;
        return new[] { route.Certificate, route.Key }
            .FirstOrDefault(
                name => name.Length > 0 && view.FindSecretByName(SecretKind.Secret, name) is null) is { } missing
            ? $"needs secret {missing}, which does not exist: 'cluster secret create' stores it"
            : null;
    }

    /// <summary>Says why the nodes cannot listen on the port of a TCP route; null if they can.</summary>
    public static string? FindPortProblem(StoreView view, RouteSpec route)
    {
        if (route.TcpPort > 0 && PublishedPortPool.OwnUseOf(view, route.TcpPort) is { } use)
            return $"needs a port that the nodes use for {use}";
        if (route.TcpPort is >= HostPortClaims.FirstDynamic and <= HostPortClaims.LastDynamic)
            return $"needs a port of {HostPortClaims.FirstDynamic}-{HostPortClaims.LastDynamic}, which are for "
                + "published ports";
        if (route.TcpPort > 0 && view.Nodes.FirstOrDefault(
            node => node.Manager?.Address.EndsWith(
                $":{route.TcpPort}", StringComparison.Ordinal) == true) is { } manager)
            return $"needs the port of manager {manager.Spec.Name}";
        return null;
    }
}
