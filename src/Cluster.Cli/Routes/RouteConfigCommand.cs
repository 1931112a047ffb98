using Cluster.Api.V1;
using Cluster.Cli.Settings;
using Cluster.Client.Routes;

namespace Cluster.Cli.Routes;

/// <summary>
/// <c>route config</c>: shows or changes the cluster's settings for certificates and Traefik's labels.
/// </summary>
internal sealed class RouteConfigCommand : CliCommand
{
    private const int MaxRootBytes = 32 << 10;

    private readonly SettingFlags<RouteConfig> _settings;
    private readonly Option<string> _roots;
    private readonly AcmeFlags _acme;
    private readonly Option<bool> _root;
    private readonly EdgeFlags _edge;

    public RouteConfigCommand(CliContext context)
        : base(context, "config", "Show or change the HTTP routing settings: the source of certificates, and support for Traefik labels")
    {
        _settings = new(this, RoutingSettings.Table);
        _roots = Text(
            "--acme-ca-cert", "PEM file with the root CA of a private ACME server; or off, to trust the system's roots", "--acme-ca");
        _acme = new((name, description) => Text(name, description));
        _edge = new(this, context);
        _root = Switch("--print-root", "Print only the root certificate of the cluster's internal CA for routes (PEM)");
        FormatsReport("{{.ACME.Server}}");
    }

    public static string? NameOf(RouteChallenge challenge) => RoutingSettings.Challenges.ElementAtOrDefault((int)challenge);

    public static string? NameOf(RouteLogMode mode) => RoutingSettings.LogModes.ElementAtOrDefault((int)mode);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        RouteConfig change = await ReadChangeAsync(flags, ct);
        RouteConfig config = change.CalculateSize() > 0
            ? await daemon.ChangeAsync(
                _ => daemon.Routes.UpdateRouteSettingsAsync(new() { Config = change }, daemon.Soon(ct)), ct)
            : (await daemon.CallAsync(() => daemon.Routes.ListRoutesAsync(new(), daemon.Soon(ct)))).Config;
        AcmeFlags.Confirm(change.Acme, config.Acme);
        if (change.DashboardHost.Length > 0 && config.DashboardHost.Length == 0)
            throw new CliException(Model.FeatureLevels.TooLow("the dashboard cannot have a route").Message);
        EdgeFlags.CheckApplied(change, config);
        if (change.HasAccessLog && config.AccessLog != change.AccessLog)
            throw new CliException(Model.FeatureLevels.TooLow("the access log cannot be configured").Message);
        if (change.TraefikLabels) await TraefikStacks.WarnOfAllAsync(daemon, Context, ct);
        await TraefikStacks.WarnIfBasicAsync(Context, config);
        if (flags.GetValue(_root))
        {
            if (config.SiteRoot.Length == 0)
                throw new CliException("the cluster creates its internal CA for routes when the first route with TLS is added");
            await Report.WriteAsync(RouteConfigJson.Of(config), config.SiteRoot);
            return;
        }

        if (Report.IsRequested)
        {
            await Report.WriteAsync(RouteConfigJson.Of(config));
            return;
        }

        await Output.WriteLineAsync($"ACME server:     {(config.AcmeServer.Length > 0 ? config.AcmeServer : "off")}");
        if (config.AcmeEmail.Length > 0) await Output.WriteLineAsync($"ACME email:      {config.AcmeEmail}");
        await Output.WriteLineAsync($"ACME challenge:  {NameOf(config.Challenge)}");
        foreach (string line in AcmeFlags.Describe(config.Acme)) await Output.WriteLineAsync(line);
        await Output.WriteLineAsync($"Traefik labels:  {(config.TraefikLabels ? "on" : "off")}");
        if (change.HasAccessLog || config.HasAccessLog)
            await Output.WriteLineAsync($"Access log:      {NameOf(config.AccessLog)}");
        if (config.DashboardHost.Length > 0) await Output.WriteLineAsync($"Dashboard:       https://{config.DashboardHost}");
        await EdgeFlags.PrintAsync(config, Output);
    }

    private async Task<RouteConfig> ReadChangeAsync(ParseResult flags, CancellationToken ct)
    {
        RouteConfig change = new();
        await _edge.ReadAsync(flags, change, ct);
        change.Acme = await _acme.ReadAsync(Context, flags, ct);
        _settings.ApplyTo(change, flags);
        if (flags.GetValue(_roots) is not { } path) return change;
        if (path == Spelling.Off) path = "";
        change.AcmeRoots = path.Length == 0 ? "" : await InputFile.ReadTextAsync(Context, path, MaxRootBytes, ct);
        return path.Length == 0 || (change.AcmeRoots.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal)
            && !change.AcmeRoots.Contains("PRIVATE KEY", StringComparison.Ordinal))
            ? change
            : throw new CliException($"--acme-ca-cert: {path} must contain PEM certificates, and no key");
    }
}
