using System.Globalization;

namespace Cluster.Traefik;

/// <summary>
/// Finds misspelled labels. Traefik drops all routers of a service that has one, and the label may have been a guard.
/// </summary>
internal static class TraefikLabelSchema
{
    /// <summary>The sections of the dynamic configuration. Traefik ignores unknown labels elsewhere.</summary>
    private static readonly string[] Roots = ["http", "tcp", "udp", "tls"];

    private const string RouterOptions = "entrypoints middlewares rule rulesyntax service";
    private const string TlsOptions = "certresolver domains options passthrough";
    private const string ServerOptions = "port preservepath scheme tls url weight";

    private const string BalancerOptions =
        "healthcheck passhostheader passivehealthcheck proxyprotocol responseforwarding serverstransport sticky "
        + "strategy terminationdelay";

    /// <summary>A router that uses one of these is closed unless every option is understood.</summary>
    private const string OtherMiddlewares =
        "digestauth encodedcharacters forwardauth grpcweb passtlsclientcert plugin replacepath replacepathregex "
        + "stripprefixregex";

    private static readonly Dictionary<string, string> MiddlewareOptions = new(StringComparer.Ordinal)
    {
        ["addprefix"] = "prefix",
        ["basicauth"] = "headerfield realm removeheader users usersfile",
        ["buffering"] =
            "maxrequestbodybytes maxresponsebodybytes memrequestbodybytes memresponsebodybytes retryexpression",
        ["chain"] = "middlewares",
        ["circuitbreaker"] = "checkperiod expression fallbackduration recoveryduration responsecode",
        ["compress"] = "defaultencoding encodings excludedcontenttypes includedcontenttypes minresponsebodybytes",
        ["contenttype"] = "autodetect",
        ["errors"] = "errorrequestheaders query service status statusrewrites",
        ["headers"] =
            "accesscontrolallowcredentials accesscontrolallowheaders accesscontrolallowmethods "
            + "accesscontrolalloworigin accesscontrolalloworiginlist accesscontrolalloworiginlistregex "
            + "accesscontrolexposeheaders accesscontrolmaxage addvaryheader allowedhosts browserxssfilter "
            + "contentsecuritypolicy contentsecuritypolicyreportonly contenttypenosniff custombrowserxssvalue "
            + "customframeoptionsvalue customrequestheaders customresponseheaders featurepolicy forcestsheader "
            + "framedeny hostsproxyheaders isdevelopment permissionspolicy publickey referrerpolicy sslforcehost "
            + "sslhost sslproxyheaders sslredirect ssltemporaryredirect stsincludesubdomains stspreload stsseconds",
        ["inflightreq"] = "amount sourcecriterion",
        ["ipallowlist"] = "ipstrategy rejectstatuscode sourcerange",
        ["ipwhitelist"] = "ipstrategy sourcerange",
        ["ratelimit"] = "average burst period redis sourcecriterion",
        ["redirectregex"] = "permanent regex replacement",
        ["redirectscheme"] = "permanent port scheme",
        ["retry"] =
            "attempts disableretryonnetworkerror initialinterval maxrequestbodybytes retrynonidempotentmethod status "
            + "timeout",
        ["stripprefix"] = "forceslash prefixes",
    };

    /// <param name="key">The label's name after <c>traefik.</c>.</param>
    /// <param name="value">The label's value.</param>
    public static bool IsValid(string key, string value) =>
        key.ToLowerInvariant().Split('.', '[') switch
        {
            ["http" or "tcp", "routers", _, .. var option] => IsRouterOption(option, value),
            ["http" or "tcp", "services", _, .. var option] => IsServiceOption(option),
            ["http", "middlewares", _, .. var option] => IsMiddlewareOption(option),
            ["http" or "tcp", "serverstransports", _, _, ..] or ["tcp", "middlewares", _, _, ..] => true,
            ["udp", "routers" or "services", _, _, ..] or ["tls", "stores", _, _, ..] => true,
            ["docker" or "swarm", var name] => name is "network" or "lbswarm" or "allownonrunning",
            _ => !Roots.Any(root => key.StartsWith(root, StringComparison.OrdinalIgnoreCase)),
        };

    private static bool IsRouterOption(string[] option, string value) =>
        option switch
        {
            ["priority"] => long.TryParse(value, CultureInfo.InvariantCulture, out _),
            ["tls"] or ["observability", _] => true,
            ["tls", var name, ..] => IsOneOf(name, TlsOptions),
            [var name] => IsOneOf(name, RouterOptions),
            _ => false,
        };

    private static bool IsServiceOption(string[] option) =>
        option switch
        {
            ["loadbalancer", "server", var name] => IsOneOf(name, ServerOptions),
            ["loadbalancer", var name, ..] => IsOneOf(name, BalancerOptions),
            ["middlewares"] => true,
            _ => false,
        };

    private static bool IsMiddlewareOption(string[] option) =>
        option switch
        {
            ["compress" or "contenttype"] => true,
            [var type, var name, ..] when MiddlewareOptions.TryGetValue(type, out string? names) => IsOneOf(
                name,
                names
            ),
            [var type, _, ..] => IsOneOf(type, OtherMiddlewares),
            _ => false,
        };

    private static bool IsOneOf(string name, string names) => names.Split(' ').Contains(name);
}
