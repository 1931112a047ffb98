using Cluster.Model.Git;
using Cluster.Model.Specs;

namespace Cluster.Cli.Git;

/// <summary>The flags with which <c>stack deploy</c> makes a stack follow Git.</summary>
internal sealed class GitSourceFlags
{
    private readonly Option<string> _url = new("--git")
    {
        Description = "Follow this Git repository: the managers deploy each new commit, and file paths are in it",
        HelpName = "URL",
    };

    private readonly Option<string> _branch = new("--branch")
    {
        Description =
            "With --git: the branch to follow, or tags such as 'v*' (default: the repository's default branch)",
    };

    private readonly Option<string[]> _variables = new("--env")
    {
        Description = "With --git: a variable for the Compose file, NAME=value, which is stored with the stack",
    };

    private readonly Option<string> _secret = new("--git-secret")
    {
        Description = "Secret with the SSH private key, or with the HTTPS token as TOKEN or USER:TOKEN",
        HelpName = "SECRET",
    };

    private readonly Option<string[]> _hostKeys = new("--git-host-key")
    {
        Description = "Public key of the SSH server, such as 'ssh-ed25519 AAAA...' (default: the first key seen)",
        HelpName = "KEY",
    };

    private readonly Option<string> _ca = new("--git-ca-cert", "--git-ca")
    {
        Description = "Local PEM file with the CA certificates of the HTTPS server (default: those of the managers)",
        HelpName = "FILE",
    };

    private readonly Option<string> _webhookSecret = new("--git-webhook-secret")
    {
        Description = "Secret that authenticates webhooks, which managers receive at 'clusterd --git-webhook-addr'",
        HelpName = "SECRET",
    };

    private readonly Option<string> _interval = new("--git-interval")
    {
        Description = "Time between polls of the repository (default: 1m)",
        HelpName = "DURATION",
    };

    private readonly Option<string> _deployTimeout = new("--git-deploy-timeout")
    {
        Description = "Roll a commit back if its services are not running after this time (default: 10m)",
        HelpName = "DURATION",
    };

    private readonly Option<bool> _hostAccess = new("--git-allow-host-access")
    {
        Description = "Let the repository use bind mounts, devices, host namespaces and added privileges",
    };

    public IEnumerable<Option> Options =>
        [_url, _branch, _variables, _secret, _hostKeys, _ca, _webhookSecret, _interval, _deployTimeout, _hostAccess];

    /// <summary>Returns null without <c>--git</c>. The caller adds the files and profiles.</summary>
    /// <param name="conflicting">The command's flags that have no meaning with <c>--git</c>.</param>
    public GitSource? Read(ParseResult flags, CliContext context, IEnumerable<Option> conflicting)
    {
        if (flags.GetValue(_url) is not { } url)
        {
            return FindGiven(flags, Options) is { } stray ? throw new CliException($"{stray.Name} needs --git") : null;
        }

        if (FindGiven(flags, conflicting) is { } conflict)
        {
            throw new CliException($"{conflict.Name} cannot be used with --git");
        }

        return new GitSource
        {
            Url = flags.GetValue(_secret) is null ? WithoutUser(url, context) : url,
            Branch = flags.GetValue(_branch) ?? "",
            Files = [],
            Variables = EnvironmentSyntax.Parse(flags.GetValue(_variables) ?? [], context.Environment).OrFail(),
            Secret = flags.GetValue(_secret) ?? "",
            WebhookSecret = flags.GetValue(_webhookSecret) ?? "",
            HostKeys = (flags.GetValue(_hostKeys) ?? []).SelectMany(ReadHostKeys).ToValueList(),
            CaCertificates = flags.GetValue(_ca) is { } path ? InputFile.ReadText(path) : "",
            AllowsHostAccess = flags.GetValue(_hostAccess),
            Interval = ReadDuration(flags, _interval) ?? GitSource.DefaultInterval,
            DeployTimeout = ReadDuration(flags, _deployTimeout) ?? GitSource.DefaultDeployTimeout,
        };
    }

    /// <summary>Hosts put a user name into the URLs of public repositories too. It is not sent, because it may be a token.</summary>
    private static string WithoutUser(string url, CliContext context)
    {
        if (GitUrl.Parse(url) is not { IsOk: true, Value: { HttpUser.Length: > 0 } parsed })
        {
            return url;
        }

        context.Error.WriteLine(
            "note: the user name in the Git URL is dropped; a private repository needs --git-secret"
        );
        return $"{parsed.Scheme}://{url.Split('@', 2)[1]}";
    }

    private static Option? FindGiven(ParseResult flags, IEnumerable<Option> options) =>
        options.FirstOrDefault(option => flags.GetResult(option) is { Implicit: false });

    private static TimeSpan? ReadDuration(ParseResult flags, Option<string> option) =>
        flags.GetValue(option) is { } text ? GoDuration.Parse(text).OrFail(option.Name) : null;

    /// <summary>Accepts the content of a <c>.pub</c> file, lines of known_hosts, and the output of ssh-keyscan.</summary>
    private static string[] ReadHostKeys(string text)
    {
        string[] words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        string[] keys =
        [
            .. words.Zip(words.Skip(1), static (type, data) => $"{type} {data}").Where(GitSourceValidator.IsHostKey),
        ];

        // An empty value, as from a failed ssh-keyscan, must not mean that any key is accepted.
        return keys.Length > 0
            ? keys
            : throw new CliException("--git-host-key: give a public key, such as 'ssh-ed25519 AAAAC3Nz...'");
    }
}
