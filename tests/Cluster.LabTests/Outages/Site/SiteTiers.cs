using System.Text.Json;

namespace Cluster.LabTests.Outages.Site;

/// <summary>
/// The entrypoints of a site on <c>lab/nginx:1</c>, in which web calls api, and api calls store. Each request takes a
/// new connection, and none is retried.
/// </summary>
internal static class SiteTiers
{
    /// <summary>A page of 3 kB that passes all tiers.</summary>
    public const string Page = "/";

    /// <summary>The same page, from api.</summary>
    public const string PageWithoutStore = "/stateless";

    /// <summary>Each tier answers this itself, with its host name.</summary>
    public const string HostnamePage = "/alive";

    private static readonly string Respond = $"return 200 {new string('0', 3000)};";

    /// <param name="boot">A shell command that runs first.</param>
    public static string Web(string boot = "true") => Entrypoint("web", boot, PassTo("api"));

    /// <inheritdoc cref="Web"/>
    public static string Api(string boot = "true") =>
        Entrypoint("api", boot, $"location {PageWithoutStore} {{ {Respond} }} {PassTo("store")}");

    public static string Store() => Entrypoint("store", "true", $"location / {{ {Respond} }}");

    /// <summary>It appears in the command line of the tier's process.</summary>
    public static string ConfigOf(string tier) => $"/tmp/{tier}.conf";

    /// <summary>With a variable, nginx resolves the name again and again.</summary>
    private static string PassTo(string tier) => $"location / {{ set $next {tier}; proxy_pass http://$next; }}";

    private static string Entrypoint(string tier, string boot, string locations)
    {
        string config = $$"""
            daemon off; master_process off; pid /tmp/pid; error_log /dev/stderr; events {}
            http {
                client_body_temp_path /tmp/a; proxy_temp_path /tmp/b; fastcgi_temp_path /tmp/c;
                uwsgi_temp_path /tmp/d; scgi_temp_path /tmp/e;
                access_log off; keepalive_timeout 1h; proxy_next_upstream off; resolver 127.0.0.11 valid=1s ipv6=off;
                server { listen 80; location {{HostnamePage}} { return 200 $hostname; } {{locations}} }
            }
            """;
        string script = $"{boot}; echo '{config}' >{ConfigOf(tier)}; exec nginx -c {ConfigOf(tier)}";
        return $"[sh, -c, \"{JsonEncodedText.Encode(script.Replace("$", "$$", StringComparison.Ordinal))}\"]";
    }
}
