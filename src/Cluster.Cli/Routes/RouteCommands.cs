using System.Net;
using System.Net.Sockets;
using Cluster.Api.V1;
using Cluster.Model.Routes;
using Cluster.Model.Time;

namespace Cluster.Cli.Routes;

/// <summary>The common part of <c>route ls</c> and <c>route inspect</c>.</summary>
internal abstract class RouteQueryCommand : CliCommand
{
    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(2);

    private readonly Option<bool> _noResolve;

    protected RouteQueryCommand(CliContext context, string name, string description, params string[] aliases)
        : base(context, name, description, aliases) =>
        _noResolve = Switch("--no-resolve", "Do not resolve the hosts in DNS");

    /// <summary>Describes the routes, sorted by host and path.</summary>
    protected async Task<JsonObject[]> DescribeAsync(
        ParseResult flags, ListRoutesResponse all, IEnumerable<ListedRoute> routes, bool resolves, CancellationToken ct)
    {
        ListedRoute[] sorted =
            [.. routes.OrderBy(static listed => RouteSyntax.AddressOf(listed.Route.ToModel()), StringComparer.Ordinal)];
        Dictionary<string,
            Task<string>> names = sorted.Select(static listed => listed.Route.Host).Distinct().ToDictionary(
            static host => host,
            host => !resolves || flags.GetValue(_noResolve) || host is "" or ['*', ..]
                ? Task.FromResult("")
                : ResolveAsync(host, all, ct));
        return await Task.WhenAll(sorted.Select(async listed => Describe(listed, all, await names[listed.Route.Host])));
    }

    private static JsonObject Describe(ListedRoute listed, ListRoutesResponse all, string dns)
    {
        RouteSpec route = listed.Route.ToModel();
        ClusterTime notAfter = new(listed.NotAfterTicks);
        string issuer = Uri.TryCreate(listed.Issuer, UriKind.Absolute, out Uri? server) ? server.Host : listed.Issuer;
        if (listed.CertificateWildcard.Length > 0) issuer += $" ({listed.CertificateWildcard})";
        return new()
        {
            ["ID"] = RouteSyntax.AddressOf(route),
            ["Route"] = RouteSyntax.AddressOf(route),
            ["Definition"] = RouteSyntax.Format(route),
            ["Service"] = listed.Service,
            ["Source"] = listed.FromLabels ? "labels" : "spec",
            ["Protocols"] = (route.TcpPort > 0 ? "tcp" : route.Tls switch
            {
                RouteTls.Optional => "http,https",
                RouteTls.Required => "https",
                RouteTls.Off => "http",
                _ => "tls",
            }) + (route.Address is null ? "" : $" on {route.Address}"),
            ["Port"] = route.Port,
            ["Allow"] = string.Join("; ", route.AllowLists().Select(static list => string.Join(", ", list))),
            ["Answer"] = route.IsClosed || route.LacksAuthService() ? "closed (403)"
                : route.Middlewares.Any(static step => step is Model.Routes.Middlewares.Maintenance) ? "maintenance (503)"
                : route is { Redirect.Length: > 0, RedirectFrom: "" } ? $"redirect to {route.Redirect}"
                : route.Servers is { } servers ? $"{string.Join(", ", servers.Hosts)}, port {route.Port}"
                : $"{listed.HealthyTasks}/{listed.Tasks} tasks, port {route.Port}",
            ["DNS"] = dns,
            ["Certificate"] = !route.EndsTls ? "" : notAfter.IsNone
                ? "none"
                : $"{issuer}, until {HumanText.Minute(notAfter)}",
            ["Issuer"] = listed.Issuer,
            ["NotAfter"] = HumanText.Rfc3339(notAfter),
            ["CertificateError"] = listed.CertificateError,
            ["Notes"] = JsonText.Of(
                all.Notes.Where(note => note.Service == listed.Service).Select(static note => note.Text)),
        };
    }

    /// <summary>Asks this machine's resolver, whose answer is closer to a visitor's than a manager's is.</summary>
    private async Task<string> ResolveAsync(string host, ListRoutesResponse all, CancellationToken ct)
    {
        try
        {
            IPAddress[] found = await Dns.GetHostAddressesAsync(host, ct).WaitAsync(ResolveTimeout, Context.Time, ct);
            string[] others = [.. found.Select(static address => address.ToString()).Except(all.NodeAddresses)];
            return found.Length == 0 ? "not found" : others.Length == 0 ? "leads here" : $"leads to {others[0]}";
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return e is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData }
                ? "not found"
                : "no answer";
        }
    }
}

/// <summary><c>route ls</c>: lists the routes, and warns of everything that keeps one from working.</summary>
internal sealed class RouteListCommand : RouteQueryCommand
{
    private static readonly ListFormat Format = new(
        [
            new("ID", "ROUTE"), new("Route", "ROUTE"), new("Protocols", "PROTOCOLS"), new("Service", "SERVICE"),
            new("Answer", "ANSWER"),
            new("DNS", "DNS"), new("Certificate", "CERTIFICATE"), new("Source", "SOURCE"), new("Port", "PORT"),
            new("Issuer", "ISSUER"),
            new("NotAfter", "NOT AFTER"), new("Definition", "DEFINITION"), new("Allow", "ALLOW"),
        ],
        "{{.Route}}\t{{.Protocols}}\t{{.Service}}\t{{.Answer}}\t{{.DNS}}\t{{.Certificate}}");

    private readonly Option<string> _format;
    private readonly Option<bool> _quiet;

    public RouteListCommand(CliContext context)
        : base(context, "ls",
            "List routes, with their targets, DNS status and certificate expiry",
            "list")
    {
        _format = Text("--format", "table, json, TEMPLATE or 'table TEMPLATE', such as '{{.Route}} {{.NotAfter}}'");
        _quiet = Switch("--quiet", "Print only hosts and paths", "-q");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        bool isQuiet = flags.GetValue(_quiet);
        ListRoutesResponse all =
            await daemon.CallAsync(() => daemon.Routes.ListRoutesAsync(new() { AskNodes = !isQuiet }, daemon.Soon(ct)));
        await Format.WriteAsync(
            Output, flags.GetValue(_format), isQuiet, await DescribeAsync(flags, all, all.Routes, !isQuiet, ct));
        await Output.FlushAsync(ct);
        IEnumerable<string> warnings = all.Routes.Where(static listed => listed.CertificateError.Length > 0)
            .Select(static listed => $"the certificate of {listed.Route.Host}: {listed.CertificateError}").Distinct()
            .Concat(all.Notes.Select(static note => $"service {note.Service}: {note.Text}")).Concat(all.NodeProblems);
        foreach (string warning in isQuiet ? [] : warnings) await Context.Error.WriteLineAsync($"warning: {warning}");
    }
}

/// <summary><c>route inspect</c>: prints routes as JSON.</summary>
internal sealed class RouteInspectCommand : RouteQueryCommand
{
    private readonly Option<string> _format;
    private readonly Argument<string[]> _routes;

    public RouteInspectCommand(CliContext context)
        : base(context, "inspect", "Show routes with all their options")
    {
        _format = Text("--format", "json, or a template such as '{{.Definition}}'", "-f");
        _routes = OneOrMore("ROUTE", "Route as shown by 'cluster route ls', a host, or a service");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ListRoutesResponse all = await daemon.CallAsync(() => daemon.Routes.ListRoutesAsync(new(), daemon.Soon(ct)));
        string[] names = flags.GetRequiredValue(_routes);
        if (Array.Find(names, name => !all.Routes.Any(listed => IsCalled(listed, name))) is { } missing)
            throw new CliException($"route {missing} not found: 'cluster route ls' lists the routes");
        IEnumerable<ListedRoute> found = all.Routes.Where(listed => names.Any(name => IsCalled(listed, name)));
        await InspectFormat.WriteAsync(
            Output, flags.GetValue(_format), await DescribeAsync(flags, all, found, resolves: true, ct));
    }

    private static bool IsCalled(ListedRoute listed, string name) =>
        name == listed.Service || name == listed.Route.Host || name == RouteSyntax.AddressOf(listed.Route.ToModel());
}
