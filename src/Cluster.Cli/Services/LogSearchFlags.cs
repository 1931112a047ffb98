using Cluster.Api.V1;

namespace Cluster.Cli.Services;

/// <summary>The flags that select lines in <c>service logs</c> and <c>stack logs</c>.</summary>
internal sealed class LogSearchFlags
{
    private readonly Option<bool> _follow = new("--follow", "-f") { Description = "Follow log output until Ctrl-C" };
    private readonly Option<string> _tail = new("--tail", "-n")
    {
        Description = "Number of lines to show from the end of each task's logs (default: all)",
    };
    private readonly Option<string> _since = new("--since")
    {
        Description = $"Show logs since this time: {PointInTime.Forms}",
    };
    private readonly Option<string> _until = new("--until")
    {
        Description = "Show logs before this time, in the same formats as --since",
    };
    private readonly Option<string> _grep = new("--grep")
    {
        Description = "Show only lines that match this regular expression",
    };
    private readonly Option<bool> _ignoreCase = new("--ignore-case", "-i")
    {
        Description = "Let --grep ignore upper and lower case",
    };
    private readonly Option<bool> _fixedStrings = new("--fixed-strings", "-F")
    {
        Description = "Let --grep take its pattern as plain text",
    };

    public LogSearchFlags(Command command)
    {
        foreach (Option option in (Option[])[_follow, _tail, _since, _until, _grep, _ignoreCase, _fixedStrings])
        {
            command.Add(option);
        }
    }

    /// <summary>Returns a request that names no service yet.</summary>
    public SubscribeLogsRequest Read(ParseResult flags, TimeProvider time)
    {
        SubscribeLogsRequest request = new()
        {
            Follow = flags.GetValue(_follow),
            Tail = LogText.Tail(flags.GetValue(_tail)),
            SinceTicks = PointInTime.Parse("--since", flags.GetValue(_since), time).Ticks,
            Search = new LogSearch { UntilTicks = PointInTime.Parse("--until", flags.GetValue(_until), time).Ticks },
        };
        if (request.Search.UntilTicks > 0 && request.Search.UntilTicks < request.SinceTicks)
        {
            throw new CliException(
                $"--until {flags.GetValue(_until)} is earlier than --since {flags.GetValue(_since)}"
            );
        }

        if (flags.GetValue(_grep) is { } pattern)
        {
            request.Search.Matches.Add(
                new LogMatch
                {
                    Pattern = pattern,
                    IgnoreCase = flags.GetValue(_ignoreCase),
                    Fixed = flags.GetValue(_fixedStrings),
                }
            );
            LogCodec.FilterOf(request.Search).OrFail(_grep);
        }
        else if (flags.GetValue(_ignoreCase) || flags.GetValue(_fixedStrings))
        {
            throw new CliException("--ignore-case and --fixed-strings need --grep PATTERN");
        }

        return request;
    }
}
