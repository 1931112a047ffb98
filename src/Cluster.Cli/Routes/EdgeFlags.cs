using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Edge;

namespace Cluster.Cli.Routes;

/// <summary>The flags of <c>route config</c> for load balancers and CDNs.</summary>
internal sealed class EdgeFlags
{
    private const int MaxFileBytes = 1 << 20;
    private const string Off = "off";

    private readonly CliContext _context;
    private readonly PeerFlags _trusted = new("--trusted-proxies", "Accept X-Forwarded-* headers");
    private readonly PeerFlags _senders = new("--proxy-protocol-from", "Require the PROXY protocol, version 1 or 2,");

    public EdgeFlags(Command command, CliContext context)
    {
        _context = context;
        foreach (Option option in (Option[])[_trusted.Values, _trusted.Files, _senders.Values, _senders.Files])
        {
            command.Add(option);
        }
    }

    /// <summary>An older manager ignores these settings, and reports success.</summary>
    public static void CheckApplied(RouteConfig change, RouteConfig result)
    {
        RouteConfig wanted = new()
        {
            TrustedProxies = change.TrustedProxies,
            ProxyProtocolPeers = change.ProxyProtocolPeers,
        };
        ProxySettings stored = ProxySettings.Default.With(result);
        bool lacksPort = change.HasHealthPort && change.HealthPort != result.HealthPort;
        if (lacksPort || stored.With(wanted) != stored)
        {
            throw new CliException(Model.FeatureLevels.TooLow("load balancers cannot be configured").Message);
        }
    }

    public static async Task PrintAsync(RouteConfig config, TextWriter output)
    {
        if (config.TrustedProxies is { } trusted)
        {
            await output.WriteLineAsync($"Trusted proxies: {string.Join(',', trusted.Subnets)}");
        }

        if (config.ProxyProtocolPeers is { } senders)
        {
            await output.WriteLineAsync($"PROXY protocol:  {string.Join(',', senders.Subnets)}");
        }

        if (config.HealthPort > 0)
        {
            await output.WriteLineAsync($"Health port:     {config.HealthPort}");
        }
    }

    public async Task ReadAsync(ParseResult flags, RouteConfig change, CancellationToken ct)
    {
        change.TrustedProxies = await ReadPeersAsync(flags, _trusted, ct);
        change.ProxyProtocolPeers = await ReadPeersAsync(flags, _senders, ct);
    }

    private static string[] ParseEntries(string text, string source)
    {
        string[] entries =
        [
            .. text.Split('\r', '\n')
                .SelectMany(static line =>
                    line.Split('#')[0].Split([',', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
                ),
        ];

        // A failed download or an unset variable must not clear the list.
        if (entries.Length == 0)
        {
            throw new CliException($"{source} has no addresses; 'off' clears the list");
        }

        string? problem = entries.Select(PeerList.FindProblem).FirstOrDefault(static found => found is not null);
        return problem is null ? entries : throw new CliException($"{source}: {problem}");
    }

    /// <summary>Returns null if the list stays as it is.</summary>
    private async Task<RouteSubnets?> ReadPeersAsync(ParseResult flags, PeerFlags peers, CancellationToken ct)
    {
        string[] values = flags.GetValue(peers.Values) ?? [];
        string[] paths = flags.GetValue(peers.Files) ?? [];
        if (values is [Off] && paths.Length == 0)
        {
            return new();
        }

        List<string> entries = [.. values.SelectMany(value => ParseEntries(value, peers.Values.Name))];
        foreach (string path in paths)
        {
            string text = await InputFile.ReadTextAsync(_context, path, MaxFileBytes, ct);
            entries.AddRange(ParseEntries(text, $"{peers.Files.Name} {path}"));
        }

        return entries.Count == 0 ? null : new() { Subnets = { entries.Distinct(StringComparer.Ordinal) } };
    }

    /// <summary>The two flags that together give one list.</summary>
    private sealed class PeerFlags(string name, string effect)
    {
        public Option<string[]> Values { get; } =
            new(name)
            {
                Description =
                    $"{effect} from these addresses and subnets, separated by commas; or off. Replaces the list",
                Arity = ArgumentArity.OneOrMore,
            };

        public Option<string[]> Files { get; } =
            new($"{name}-file")
            {
                Description = $"Read entries for {name} from a file, one per line; - for standard input",
                Arity = ArgumentArity.OneOrMore,
            };
    }
}
