using Cluster.Model.Routes;

namespace Cluster.Api.Codec;

/// <summary>
/// Encodes routes and their settings. <see cref="RouteValidator"/> checks the values of enumerations.
/// </summary>
public static class RouteCodec
{
    /// <summary>Encodes the route of a spec. An older program that would drop some options gets a route that managers refuse.</summary>
    public static V1.Route ToProto(this RouteSpec model) => Encode(model, closesOlder: model.NeedsThirdLevel || model.Address is not null);

    /// <summary>Encodes a route in effect. An older proxy returns 403 where it would skip a guard or serve the wrong thing.</summary>
    public static V1.Route ToServedProto(this RouteSpec model) =>
        Encode(model, closesOlder: model is not { Condition: "", Servers: null } || !model.Middlewares.All(static one => one.IsOptional));

    private static V1.Route Encode(RouteSpec model, bool closesOlder)
    {
        V1.Route proto = EncodeOptions(model, closesOlder);
        if (model.Address is { } address) proto.Address = address.Text;
        return proto;
    }

    private static V1.Route EncodeOptions(RouteSpec model, bool closesOlder) => new()
    {
        Host = model.Host,
        Path = model.Path,
        Match = (V1.RoutePathMatch)model.Match,
        TcpPort = model.TcpPort,
        Port = model.Port,
        Tls = (V1.RouteTlsMode)model.Tls,
        OptionalTlsStated = model.IsOptionalTlsStated,
        Scheme = (V1.RouteTaskScheme)model.Scheme,
        Strip = { model.Strip },
        Prefix = model.Prefix,
        Redirect = model.Redirect,
        RedirectFrom = model.RedirectFrom,
        Permanent = model.IsPermanent,
        RequestHeaders = { model.RequestHeaders },
        ResponseHeaders = { model.ResponseHeaders },
        TimeoutTicks = model.Timeout.Ticks,
        MaxBodyBytes = model.MaxBodyBytes,
        Users = { model.Users },
        Allow = { model.Allow },
        Deny = { model.Deny },
        StickyCookie = model.StickyCookie,
        Certificate = model.Certificate,
        Key = model.Key,
        ProxyProtocol = model.SendsProxyHeader,
        Priority = model.Priority,
        MergesSlashes = model.MergesSlashes,
        Closed = model.IsClosed || closesOlder,
        ClosedOnlyForOlder = closesOlder && !model.IsClosed,
        Middlewares = { model.Middlewares.Select(RouteMiddlewareCodec.ToProto) },
        CertificateDomains = { model.CertificateDomains },
        Condition = model.Condition,
        Servers = model.Servers is { } servers ? new() { Hosts = { servers.Hosts }, SkipVerification = servers.SkipsVerification } : null,
    };

    public static RouteSpec ToModel(this V1.Route proto) => new()
    {
        Host = proto.Host,
        Path = proto.Path,
        Match = (PathMatch)proto.Match,
        TcpPort = proto.TcpPort,
        Port = proto.Port,
        Tls = (RouteTls)proto.Tls,
        IsOptionalTlsStated = proto.OptionalTlsStated,
        Scheme = (RouteScheme)proto.Scheme,
        Strip = FieldReader.Texts(proto.Strip),
        Prefix = proto.Prefix,
        Redirect = proto.Redirect,
        RedirectFrom = proto.RedirectFrom,
        IsPermanent = proto.Permanent,
        RequestHeaders = FieldReader.Texts(proto.RequestHeaders),
        ResponseHeaders = FieldReader.Texts(proto.ResponseHeaders),
        Timeout = TimeSpan.FromTicks(proto.TimeoutTicks),
        MaxBodyBytes = proto.MaxBodyBytes,
        Users = FieldReader.Texts(proto.Users),
        Allow = FieldReader.Texts(proto.Allow),
        Deny = FieldReader.Texts(proto.Deny),
        Address = proto.HasAddress ? new(proto.Address) : null,
        StickyCookie = proto.StickyCookie,
        Certificate = proto.Certificate,
        Key = proto.Key,
        SendsProxyHeader = proto.ProxyProtocol,
        Priority = proto.Priority,
        MergesSlashes = proto.MergesSlashes,
        IsClosed = proto.Closed && !proto.ClosedOnlyForOlder,
        Middlewares = FieldReader.List(proto.Middlewares, "middlewares", RouteMiddlewareCodec.ToModel),
        CertificateDomains = FieldReader.Texts(proto.CertificateDomains),
        Condition = proto.Condition,
        Servers = proto.Servers is { } servers ? new(FieldReader.Texts(servers.Hosts), servers.SkipVerification) : null,
    };

    /// <summary>Private routes are only in a field that no released version reads, because it would serve them everywhere.</summary>
    public static V1.RoutesOfService ToProto(this ServiceRoutes model)
    {
        ServiceRoutes open = model with { Routes = [.. model.Routes.Where(static route => route.Address is null)] };
        V1.RoutesOfService proto = Encode(open, OlderProxies.RoutesFor(open.Routes));
        if (open.Routes.Count < model.Routes.Count) proto.AllRoutes.Add(model.Routes.Select(ToServedProto));
        return proto;
    }

    private static V1.RoutesOfService Encode(ServiceRoutes model, Model.Specs.ValueList<RouteSpec> older) => new()
    {
        ServiceId = model.Id.ToString(),
        Name = model.Name,
        Routes = { older.Select(ToServedProto) },
        ExactRoutes = { older == model.Routes ? [] : model.Routes.Select(ToServedProto) },
        UpstreamPorts = { model.UpstreamPorts },
        Wakes = model.Wakes,
        Proxy = model.Proxy?.ToProto(),
    };

    public static ServiceRoutes ToModel(this V1.RoutesOfService proto) => new(
        FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"), proto.Name,
        FieldReader.List(
            proto.AllRoutes.Count > 0 ? proto.AllRoutes : proto.ExactRoutes.Count > 0 ? proto.ExactRoutes : proto.Routes, "routes", ToModel))
    {
        Wakes = proto.Wakes,
        UpstreamPorts = [.. proto.UpstreamPorts],
        Proxy = proto.Proxy?.ToModel(),
    };

    /// <summary>Leaves out the keys.</summary>
    public static V1.RouteConfig ToPublicProto(this RouteSettings model)
    {
        V1.RouteConfig proto = new()
        {
            AcmeServer = model.AcmeServer,
            AcmeEmail = model.AcmeEmail,
            AcmeRoots = model.AcmeRoots,
            Acme = model.Acme.ToPublicProto(),
            Challenge = (V1.RouteChallenge)model.Challenge,
            TraefikLabels = model.ReadsTraefikLabels,
            TraefikExtended = model.IsTraefikExtended,
            SiteRoot = model.SiteRoot,
        };

        // An empty optional field would be stored, and feature level 2 does not have this one.
        if (model.DashboardHost.Length > 0) proto.DashboardHost = model.DashboardHost;
        model.Proxy.WriteTo(proto);
        return proto;
    }

    /// <summary>Returns the settings with those that a user can set and the message contains.</summary>
    public static RouteSettings With(this RouteSettings model, V1.RouteConfig proto) => model with
    {
        AcmeServer = proto.HasAcmeServer ? proto.AcmeServer : model.AcmeServer,
        AcmeEmail = proto.HasAcmeEmail ? proto.AcmeEmail : model.AcmeEmail,
        AcmeRoots = proto.HasAcmeRoots ? proto.AcmeRoots : model.AcmeRoots,
        Acme = model.Acme.With(proto.Acme),
        Challenge = proto.HasChallenge ? (AcmeChallenge)proto.Challenge : model.Challenge,
        ReadsTraefikLabels = proto.HasTraefikLabels ? proto.TraefikLabels : model.ReadsTraefikLabels,
        DashboardHost = proto.HasDashboardHost ? proto.DashboardHost : model.DashboardHost,
        Proxy = model.Proxy.With(proto),
    };

    internal static Storage.Sites? ToStorageProto(this RouteSettings model) => model == RouteSettings.Default
        ? null
        : new() { Config = model.ToPublicProto().WithKeyOf(model.Acme), SiteRootKey = model.SiteRootKey, AccountKey = model.AccountKey };

    internal static RouteSettings ToModel(Storage.Sites? proto) => proto?.Config is not { } config
        ? RouteSettings.Default
        : new RouteSettings { IsTraefikExtended = config.TraefikExtended }.With(config)
            with { SiteRoot = config.SiteRoot, SiteRootKey = proto.SiteRootKey, AccountKey = proto.AccountKey };
}
