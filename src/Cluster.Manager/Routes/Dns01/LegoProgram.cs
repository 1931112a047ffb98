using Cluster.Manager.Git;
using Cluster.Manager.Routes.Acme;
using Cluster.Model.Routes;

namespace Cluster.Manager.Routes.Dns01;

/// <summary>The command line of lego 4 and 5.</summary>
/// <param name="program">A name on the PATH, or an absolute path.</param>
internal sealed class LegoProgram(string program, TimeProvider time)
{
    public const string Missing =
        "the DNS provider needs lego, which the leader does not have: run 'apt install lego' on every manager";

    public const string UseOwnRelease = "install lego's own release as /usr/local/bin/lego on every manager";

    /// <summary>lego names its account's files after this. Only <see cref="LegoEndpoint"/> receives it.</summary>
    public const string Account = "cluster@localhost";

    private static readonly TimeSpan HelpTimeout = TimeSpan.FromSeconds(30);

    public bool IsInstalled =>
        (Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin")
            .Split(':')
            .Any(directory => File.Exists(Path.Combine(directory, program)));

    /// <summary>Returns the variables that lego documents for a provider.</summary>
    public async Task<string[]> ListVariablesAsync(string provider, CancellationToken ct)
    {
        List<string> help = await ReadHelpAsync(["dnshelp", $"--code={provider}"], ct);
        string[] names =
        [
            .. help.Where(static line => line.StartsWith("- \"", StringComparison.Ordinal))
                .Select(static line => line.Split('"')[1]),
        ];
        if (provider == "rfc2136")
        {
            // Newer versions accept the old names, but document only the new ones.
            names = names.Length > 0 ? names : await ListVariablesAsync("dnsupdate", ct);
            return
            [
                .. names.Union(
                    names.Select(static name => name.Replace("DNSUPDATE_", "RFC2136_", StringComparison.Ordinal))
                ),
            ];
        }

        return names.Length > 0
            ? names
            : throw new AcmeException(
                $"lego has no DNS provider '{provider}': 'lego dnshelp' lists them. "
                    + $"For one that Debian's build lacks, {UseOwnRelease}"
            );
    }

    /// <summary>Returns the command that orders a certificate for a host.</summary>
    public async Task<string[]> BuildCommandAsync(
        string host,
        Uri server,
        string directory,
        AcmeOptions options,
        CancellationToken ct
    )
    {
        // Debian's build reports no version, but version 5 has moved the flags behind the command.
        List<string> help = await ReadHelpAsync(["run", "--help"], ct);
        bool isVersion5 = help.Exists(static line =>
            line.Contains("--dns.propagation.disable-ans", StringComparison.Ordinal)
        );
        List<string> flags =
        [
            "--accept-tos",
            $"--server={server}",
            $"--path={directory}",
            $"--email={Account}",
            $"--domains={host}",
            $"--dns={options.DnsProvider}",
            .. options.ListResolvers().Select(static resolver => $"--dns.resolvers={resolver}"),
        ];
        if (options.DnsWait > TimeSpan.Zero)
        {
            flags.AddRange(
                isVersion5 ? ["--dns.propagation.disable-ans", "--dns.propagation.disable-rns"] : ["--dns.disable-cp"]
            );
        }

        return isVersion5 ? [program, "run", .. flags] : [program, .. flags, "run"];
    }

    private async Task<List<string>> ReadHelpAsync(string[] arguments, CancellationToken ct)
    {
        List<string> lines = [];
        ChildProcess process = new([program, .. arguments], new Dictionary<string, string>(), "/", HelpTimeout);
        return await process.RunAsync(line => lines.Add(line.Trim()), static _ => { }, time, ct) switch
        {
            ChildProcess.NotFound => throw new AcmeException(Missing),
            0 or 1 => lines,
            _ => throw new AcmeException($"'lego {string.Join(' ', arguments)}' does not work on the leader"),
        };
    }
}
