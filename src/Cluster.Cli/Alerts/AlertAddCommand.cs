using Cluster.Model.Alerts;
using Cluster.Model.Specs;

namespace Cluster.Cli.Alerts;

/// <summary>
/// <c>alert add</c>. Passwords and tokens are never arguments, which other users could see and the shell history would keep.
/// </summary>
internal sealed class AlertAddCommand : CliCommand
{
    private const string StandardInput = "-";

    private readonly Argument<string> _name;
    private readonly (ReceiverType Type, Option<string> Flag)[] _urls;
    private readonly Option<string> _templateFile;
    private readonly Option<string> _delay;
    private readonly Option<string> _severity;
    private readonly Option<string[]> _stacks;
    private readonly Option<string> _clusterName;
    private readonly Option<string> _interval;
    private readonly Option<string> _from;
    private readonly Option<string[]> _to;
    private readonly Option<bool> _noTls;
    private readonly Option<string> _username;
    private readonly Option<string> _passwordFile;
    private readonly Option<string> _tokenFile;
    private readonly Option<string> _caFile;
    private readonly Option<bool> _replace;

    public AlertAddCommand(CliContext context)
        : base(
            context,
            "add",
            "Add a receiver of alerts, or a heartbeat. Give one URL; - in its place reads it from standard input"
        )
    {
        _name = One("NAME", "Name of the receiver");
        _urls =
        [
            (ReceiverType.Webhook, Text("--webhook", "URL to post alerts to, as JSON")),
            (ReceiverType.Slack, Text("--slack", "URL of an incoming webhook of Slack or a compatible server")),
            (ReceiverType.Ntfy, Text("--ntfy", "URL of an ntfy topic, as https://HOST/TOPIC")),
            (
                ReceiverType.Smtp,
                Text("--smtp", "Mail server, as smtp://HOST[:587] for STARTTLS or smtps://HOST[:465] for implicit TLS")
            ),
            (
                ReceiverType.Heartbeat,
                Text(
                    "--heartbeat",
                    "URL of an outside monitor, requested at an interval while the cluster has a leader"
                )
            ),
        ];
        _templateFile = Text(
            "--template-file",
            "With --webhook: file with a Go template for the JSON body, such as a Teams card; - for standard input"
        );
        _delay = Text(
            "--delay",
            "How long a problem must last before it is sent, and be gone before it is resolved (default: 1m)",
            "--wait"
        );
        _severity = Text("--severity", "Lowest severity to send: warning or critical (default: warning)");
        _stacks = Texts("--stack", "Send only the problems of this stack, and their causes; can be repeated");
        _clusterName = Text(
            "--cluster-name",
            "What messages call this cluster, such as prod (default: the start of its id)"
        );
        _interval = Text("--interval", "Time between two heartbeats (default: 1m)");
        _from = Text("--from", "Sender address of mails");
        _to = Texts("--to", "Recipient address of mails; can be repeated");
        _noTls = Switch("--no-tls", "Send mail without STARTTLS; use only on trusted networks");
        _username = Text("--username", "User name for SMTP or HTTP basic authentication", "-u");
        _passwordFile = Text(
            "--password-file",
            "File with the password, or - for standard input (default: prompt for it)"
        );
        _tokenFile = Text("--token-file", "File with a bearer token for HTTP, or - for standard input");
        _caFile = Text(
            "--ca-cert",
            "PEM file with the CA certificates to trust for this receiver, instead of the system's"
        );
        _replace = Switch(
            "--replace",
            "Replace all settings of an existing receiver of this name, and keep its alerts"
        );
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ReceiverSpec spec = await ReadSpecAsync(flags, ct);
        if (ReceiverValidator.Validate(spec) is { } error)
        {
            throw new CliException(error.Message);
        }

        if (spec.Template.Length > 0)
        {
            await daemon.RequireFeatureLevelAsync(Model.FeatureLevels.Fourth, "a receiver cannot have a template", ct);
        }

        Api.V1.ReceiverChange change = await daemon.Alerts.AddAsync(spec, flags.GetValue(_replace), ct);
        await Output.WriteLineAsync(spec.Name);
        await daemon.WarnAsync(change.Warnings);
        bool isUnencrypted = spec.HasNoTls || new Uri(spec.Url).Scheme == Uri.UriSchemeHttp;
        if (isUnencrypted && spec.Password.Length + spec.Token.Length > 0)
        {
            await Context.Error.WriteLineAsync("warning: the credentials of this receiver are sent without TLS");
        }
    }

    private async Task<ReceiverSpec> ReadSpecAsync(ParseResult flags, CancellationToken ct)
    {
        if (_urls.Where(one => flags.GetValue(one.Flag) is not null).ToArray() is not [var (type, urlFlag)])
        {
            throw new CliException("give exactly one of --webhook, --slack, --ntfy, --smtp and --heartbeat");
        }

        string username = flags.GetValue(_username) ?? "";
        bool asksForPassword = username.Length > 0 && flags.GetValue(_passwordFile) is null;
        int inputReaders = new[] { urlFlag, _passwordFile, _tokenFile, _caFile, _templateFile }.Count(flag =>
            flags.GetValue(flag) == StandardInput
        );
        if (inputReaders + (asksForPassword ? 1 : 0) > 1)
        {
            throw new CliException(
                "standard input can supply only one value: use a file for the password, token, certificate or template"
            );
        }

        string url = flags.GetRequiredValue(urlFlag);
        bool isHeartbeat = type == ReceiverType.Heartbeat;
        return new ReceiverSpec
        {
            Name = flags.GetRequiredValue(_name),
            Type = type,
            Wait = ReadDuration(flags, _delay) ?? (isHeartbeat ? TimeSpan.Zero : ReceiverSpec.DefaultWait),
            Interval = ReadDuration(flags, _interval) ?? (isHeartbeat ? ReceiverSpec.DefaultInterval : TimeSpan.Zero),
            IsCriticalOnly = flags.GetValue(_severity) switch
            {
                null or "warning" => false,
                "critical" => true,
                var other => throw new CliException($"--severity '{other}' is not a severity: use warning or critical"),
            },
            Stacks = ReadList(flags, _stacks),
            ClusterName = flags.GetValue(_clusterName) ?? "",
            MailFrom = flags.GetValue(_from) ?? "",
            MailTo = ReadList(flags, _to),
            HasNoTls = flags.GetValue(_noTls),
            Username = username,
            Url = url == StandardInput ? await ReadFileAsync(flags, urlFlag, ReceiverValidator.MaxSecret, ct) : url,
            Token = await ReadFileAsync(flags, _tokenFile, ReceiverValidator.MaxSecret, ct),
            CaCertificates = await ReadFileAsync(flags, _caFile, ReceiverValidator.MaxCaCertificates, ct),
            Template = await ReadFileAsync(flags, _templateFile, ReceiverValidator.MaxTemplate, ct),
            Password = asksForPassword
                ? Context.ReadSecret($"Password for {username}: ") ?? ""
                : await ReadFileAsync(flags, _passwordFile, ReceiverValidator.MaxSecret, ct),
        };
    }

    private static TimeSpan? ReadDuration(ParseResult flags, Option<string> flag) =>
        flags.GetValue(flag) is { } text ? GoDuration.Parse(text).OrFail(flag) : null;

    private static ValueList<string> ReadList(ParseResult flags, Option<string[]> flag) =>
        (flags.GetValue(flag) ?? []).Distinct(StringComparer.Ordinal).ToValueList();

    /// <summary>Returns an empty text if the flag is not given.</summary>
    private async Task<string> ReadFileAsync(ParseResult flags, Option<string> flag, int maxBytes, CancellationToken ct)
    {
        if (flags.GetValue(flag) is not { } path)
        {
            return "";
        }

        // The value may be the secret itself, given by mistake, so the error does not repeat it.
        if (path != StandardInput && !File.Exists(path))
        {
            throw new CliException($"{flag.Name}: no such file: give a path, or - for standard input");
        }

        string text = (await InputFile.ReadTextAsync(Context, path, maxBytes, ct)).TrimEnd('\r', '\n');
        return text.Length > 0
            ? text
            : throw new CliException($"{flag.Name}: {(path == StandardInput ? "standard input" : path)} is empty");
    }
}
