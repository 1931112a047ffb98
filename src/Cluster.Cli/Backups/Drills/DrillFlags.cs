using System.CommandLine.Parsing;
using Cluster.Backups.Drills;

namespace Cluster.Cli.Backups.Drills;

/// <summary>The arguments and flags of <c>backup verify</c> that say what a drill checks.</summary>
internal sealed class DrillFlags
{
    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(7);

    private readonly Option<string> _backup = new("--backup")
    {
        Description = "Id from 'cluster backup ls' (default: the latest complete backup)",
    };
    private readonly Option<string> _service = new("--service")
    {
        Description = "Service in whose clone the command after -- runs; it must exit with code 0",
    };
    private readonly Option<string[]> _skip = new("--skip-service")
    {
        Description = "Do not start this service, but restore its volumes; can be repeated",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<string> _timeout = new("--time-limit", "--timeout")
    {
        Description = "Time after which the whole drill fails (default: 3h)",
    };
    private readonly Option<string> _startTimeout = new("--start-timeout")
    {
        Description = "Time for the services of a clone to become healthy (default: 5m)",
    };
    private readonly Option<string> _keepFailed = new("--keep-failed")
    {
        Description = "Keep a clone that has failed for this long, such as 1h",
    };

    /// <summary>The parser cannot split two lists at <c>--</c>, so this has the command too.</summary>
    public Argument<string[]> Words { get; } =
        new("STACK")
        {
            Description = "Stack, or service outside a stack (default: all); then -- and the command for --service",
            Arity = ArgumentArity.ZeroOrMore,
        };

    public IEnumerable<Option> Options => [_backup, _service, _skip, _timeout, _startTimeout, _keepFailed];

    public DrillSettings Read(ParseResult flags)
    {
        string[] words = flags.GetValue(Words) ?? [];
        int commandLength = flags.Tokens.SkipWhile(static token => token.Type != TokenType.DoubleDash).Skip(1).Count();
        string[] stacks = [.. words.SkipLast(commandLength).Distinct().Order(StringComparer.Ordinal)];
        if (stacks.FirstOrDefault(static word => word.StartsWith('-')) is { } unknown)
        {
            throw new CliException($"unknown flag {unknown}: a command and its flags go after --");
        }

        string? service = flags.GetValue(_service);
        if (service is null && commandLength > 0)
        {
            throw new CliException("--service is missing: it names the service in which the command runs");
        }

        if (service is not null && commandLength == 0)
        {
            throw new CliException($"--service needs a command, as in: --service {service} -- test -s /data/file");
        }

        return new DrillSettings(
            stacks,
            flags.GetValue(_skip) ?? [],
            service,
            [.. words.TakeLast(commandLength)],
            flags.GetValue(_backup),
            ReadDuration(flags, _timeout) ?? DrillSettings.Default.Timeout,
            ReadDuration(flags, _startTimeout) ?? DrillSettings.Default.StartTimeout,
            ReadDuration(flags, _keepFailed) ?? DrillSettings.Default.KeepFailed
        );
    }

    private static TimeSpan? ReadDuration(ParseResult flags, Option<string> option)
    {
        if (flags.GetValue(option) is not { } text)
        {
            return null;
        }

        TimeSpan duration = GoDuration.Parse(text).OrFail(option.Name);
        return duration >= MinDuration && duration <= MaxDuration
            ? duration
            : throw new CliException($"{option.Name} {text}: must be between 1s and {GoDuration.Format(MaxDuration)}");
    }
}
