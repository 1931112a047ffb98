using System.Collections.Immutable;
using System.Globalization;
using Cluster.Backups.Catalog;

namespace Cluster.Cli.Volumes.Backups;

/// <summary>The <c>--keep-…</c> and <c>--time-limit</c> flags of the commands that make backups.</summary>
/// <param name="keepNote">The sentence of the help that says what giving a <c>--keep</c> flag changes.</param>
internal sealed class BackupRunFlags(string keepNote)
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(30);

    private readonly (string Period, Option<string> Option)[] _keep =
    [
        .. RetentionPolicy.Periods.Select(period => (period, KeepOption(period, keepNote))),
    ];

    private readonly Option<string> _timeout = new("--time-limit", "--timeout")
    {
        Description = "Time after which a backup fails, such as 30m; 0 for no limit (default: 12h)",
    };

    public IEnumerable<Option> Options => [.. _keep.Select(static keep => keep.Option), _timeout];

    /// <summary>Returns null if no <c>--keep</c> flag is given.</summary>
    public RetentionPolicy? ReadKeep(ParseResult flags)
    {
        ImmutableDictionary<string, int> counts = ImmutableDictionary<string, int>.Empty;
        foreach ((string period, Option<string> option) in _keep)
        {
            if (flags.GetValue(option) is not { } text)
            {
                continue;
            }

            if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count) || count < 1)
            {
                throw new CliException($"{option.Name} {text}: must be at least 1, and a whole number");
            }

            counts = counts.Add(period, count);
        }

        return counts.IsEmpty ? null : new RetentionPolicy(counts);
    }

    /// <summary>Returns null if the flag is not given, and zero for no limit.</summary>
    public TimeSpan? ReadTimeout(ParseResult flags)
    {
        if (flags.GetValue(_timeout) is not { } text)
        {
            return null;
        }

        TimeSpan timeout = GoDuration.Parse(text).OrFail(_timeout.Name);
        return timeout >= TimeSpan.Zero && timeout <= MaxTimeout
            ? timeout
            : throw new CliException($"{_timeout.Name} {text}: must be between 0 and {GoDuration.Format(MaxTimeout)}");
    }

    private static Option<string> KeepOption(string period, string note) =>
        new($"--keep-{period}")
        {
            Description =
                period == "last"
                    ? $"Number of most recent backups to keep. {note}"
                    : $"Number of {period} backups to keep",
        };
}
