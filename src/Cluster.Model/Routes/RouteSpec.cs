using Cluster.Model.Routes.Middlewares;

namespace Cluster.Model.Routes;

/// <summary>
/// Says which requests or connections the nodes' proxies send to a service, and how. Routes are not part of the task
/// template, so changing one replaces no task.
/// </summary>
public sealed record RouteSpec
{
    public const string AnyHost = "*";

    /// <summary>The value of <see cref="Redirect"/> that leads to the same URL over HTTPS.</summary>
    public const string ToHttps = "https";

    public const int HttpPort = 80, HttpsPort = 443;

    /// <summary>A lower-case name, <c>*.name</c> for one more label, or <see cref="AnyHost"/>. Empty for TCP.</summary>
    public string Host { get; init; } = "";

    /// <summary>Empty for all paths.</summary>
    public string Path { get; init; } = "";

    public PathMatch Match { get; init; }

    /// <summary>The port of the nodes for a plain TCP route; 0 for all other routes.</summary>
    public int TcpPort { get; init; }

    /// <summary>The port of the tasks. 0 selects the service's first TCP target port, or else 80.</summary>
    public int Port { get; init; }

    public RouteTls Tls { get; init; }

    /// <summary>Whether the user has asked for <see cref="RouteTls.Optional"/>. See <see cref="ClusterSpec.Production"/>.</summary>
    public bool IsOptionalTlsStated { get; init; }

    public RouteScheme Scheme { get; init; }

    /// <summary>The first of these prefixes that a path has is removed from it.</summary>
    public ValueList<string> Strip { get; init; } = [];

    /// <summary>Put before the path, after <see cref="Strip"/>.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>
    /// A URL to which path and query are appended, or the replacement for <see cref="RedirectFrom"/>.
    /// </summary>
    public string Redirect { get; init; } = "";

    /// <summary>A regular expression. Only URLs that match it are redirected.</summary>
    public string RedirectFrom { get; init; } = "";

    public bool IsPermanent { get; init; }

    /// <summary>Entries are <c>Name:value</c>. An empty value removes the header.</summary>
    public ValueList<string> RequestHeaders { get; init; } = [];

    /// <inheritdoc cref="RequestHeaders"/>
    public ValueList<string> ResponseHeaders { get; init; } = [];

    /// <summary>How long a request may make no progress; zero selects the default.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>0 means no limit.</summary>
    public long MaxBodyBytes { get; init; }

    /// <summary>Lines of an htpasswd file. If there are any, requests need basic authentication.</summary>
    public ValueList<string> Users { get; init; } = [];

    /// <summary>Addresses and subnets. If there are any, all other clients are refused.</summary>
    public ValueList<string> Allow { get; init; } = [];

    public ValueList<string> Deny { get; init; } = [];

    /// <summary>Where the route exists; null for everywhere. From feature level 4 on.</summary>
    public Addresses.ListenAddress? Address { get; init; }

    /// <summary>The cookie that keeps a client with its task; empty for none.</summary>
    public string StickyCookie { get; init; } = "";

    /// <summary>
    /// The name of a secret with a certificate chain in PEM; empty lets the cluster get a certificate.
    /// </summary>
    public string Certificate { get; init; } = "";

    /// <summary>The name of the secret with the private key, unless <see cref="Certificate"/> contains it.</summary>
    public string Key { get; init; } = "";

    /// <summary>Wildcards for which the cluster gets certificates, besides the hosts of routes. From feature level 3 on.</summary>
    public ValueList<string> CertificateDomains { get; init; } = [];

    /// <summary>
    /// In the order in which a request passes them: after <see cref="Allow"/> and <see cref="Redirect"/>, and before
    /// <see cref="Strip"/>, <see cref="Prefix"/> and <see cref="RequestHeaders"/>. <see cref="Users"/> are checked before
    /// the first <see cref="ForwardAuth"/> or <see cref="Caching"/>, or else last.
    /// </summary>
    public ValueList<RouteMiddleware> Middlewares { get; init; } = [];

    /// <summary>A Traefik rule that a request must match besides host and path. Empty for most routes.</summary>
    public string Condition { get; init; } = "";

    /// <summary>Null if the service's tasks take the requests.</summary>
    public ExternalServers? Servers { get; init; }

    /// <summary>Whether a connection to a task begins with the client's address, in the PROXY protocol.</summary>
    public bool SendsProxyHeader { get; init; }

    /// <summary>The rank of a Traefik router among those that match; 0 for other routes.</summary>
    public int Priority { get; init; }

    /// <summary>
    /// Whether all requests are refused, because a label that may protect the site is not understood.
    /// </summary>
    public bool IsClosed { get; init; }

    /// <summary>Whether repeated slashes in the path become one, as under the Traefik of a router.</summary>
    public bool MergesSlashes { get; init; }

    public bool NeedsThirdLevel => !Middlewares.IsEmpty || !CertificateDomains.IsEmpty || Condition.Length > 0 || Servers is not null;

    /// <summary>Whether managers of level 3 would refuse the route in a spec, or drop a part of it.</summary>
    public bool NeedsFourthLevel =>
        Condition.Length > 0
        || Servers is not null
        || !RequestHeaders.Concat(ResponseHeaders).All(RouteValidator.IsText)
        || Middlewares.Any(static step => step is ForwardAuth { SignInUrl.Length: > 0 } or ErrorPage { NewStatus: > 0 })
        || RouteSyntax.NeedsSteps(this);

    /// <summary>Whether the proxy passes bytes on without reading them.</summary>
    public bool IsStream => TcpPort > 0 || Tls == RouteTls.Passthrough;

    /// <summary>Whether the proxy ends TLS for this route, and so needs a certificate.</summary>
    public bool EndsTls => !IsStream && Tls != RouteTls.Off;

    /// <summary>The ports on which every node listens because of this route.</summary>
    public int[] NodePorts => TcpPort > 0 ? [TcpPort] : [HttpPort, HttpsPort];

    /// <summary>Whether both routes ask for the same requests, with nothing that decides between them.</summary>
    public bool ConflictsWith(RouteSpec other)
    {
        if (TcpPort != other.TcpPort || Host != other.Host || IsClosed || other.IsClosed) return false;
        if (this.IsStandIn() || other.IsStandIn() || Address != other.Address) return false;
        if (TcpPort > 0) return true;
        if (IsStream || other.IsStream) return Tls != RouteTls.Off && other.Tls != RouteTls.Off;

        // Only routers have priorities, which decide between two conditions that both hold.
        bool hasRouter = Priority > 0 || other.Priority > 0;
        bool areApart = (Tls, other.Tls) is (RouteTls.Off, RouteTls.Required) or (RouteTls.Required, RouteTls.Off)
            || (Priority != other.Priority && Priority > 0 && other.Priority > 0) || (hasRouter && Condition != other.Condition);
        return !areApart && Path == other.Path && (Match == PathMatch.Exact) == (other.Match == PathMatch.Exact);
    }
}

/// <summary>The numbers are those of the API.</summary>
public enum PathMatch
{
    /// <summary><c>/api</c> matches <c>/api</c> and <c>/api/users</c>, but not <c>/apiary</c>.</summary>
    Segments,

    /// <summary>Every path that begins with the text matches.</summary>
    Text,
    Exact,
}

/// <summary>The numbers are those of the API.</summary>
public enum RouteTls
{
    /// <summary>The route answers over HTTP and HTTPS.</summary>
    Optional,

    /// <summary>The route answers over HTTPS. Plain requests that no other route takes are redirected.</summary>
    Required,
    Off,

    /// <summary>The task ends TLS itself.</summary>
    Passthrough,
}

/// <summary>The protocol between the proxy and a task. The numbers are those of the API.</summary>
public enum RouteScheme
{
    /// <summary>HTTP/1.1, and HTTP/2 without TLS for gRPC.</summary>
    Http,
    H2c,
    Https,
}
