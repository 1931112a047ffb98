using System.Globalization;
using System.Text;
using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.Cli.Output;

/// <summary>
/// Prints container output for <c>logs</c>. A long line arrives in parts, possibly interleaved with other lines, and is
/// shown once it is complete.
/// </summary>
internal sealed class LogText(CliContext context, bool hasTime, bool hasDetails)
{
    /// <summary>Longer lines are split.</summary>
    private const int MaxCharacters = 16 << 20;

    private readonly Dictionary<(string TaskId, LogStream Stream), StringBuilder> _begun = [];

    public async Task WriteAsync(LogLine line, string prefix)
    {
        (string, LogStream) source = (line.TaskId, line.Stream);
        if (!_begun.Remove(source, out StringBuilder? text))
        {
            text = new StringBuilder(hasTime ? new ClusterTime(line.AtTicks) + " " : "").Append(prefix);
            if (hasDetails && line.Details.Length > 0) text.Append(DetailsOf(line)).Append(' ');
        }

        text.Append(line.Data.ToStringUtf8());
        if (line.GoesOn && text.Length < MaxCharacters) _begun[source] = text;
        else await WriterOf(line.Stream).WriteLineAsync(text.ToString().TrimEnd('\r', '\n'));
    }

    /// <summary>Prints any unfinished lines at the end of the stream.</summary>
    public async Task EndAsync()
    {
        foreach (((_, LogStream stream), StringBuilder text) in _begun) await WriterOf(stream).WriteAsync(text);
        _begun.Clear();
        await context.RawOutput.FlushAsync();
    }

    private TextWriter WriterOf(LogStream stream) => stream == LogStream.Stderr ? context.RawError : context.RawOutput;

    /// <summary>Parses the value of <c>--tail</c>. A negative result means all lines.</summary>
    public static long Tail(string? text) => text switch
    {
        null or "all" => -1,
        _ when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long lines) => lines,
        _ => throw new CliException($"--tail '{text}' is not a number of lines or 'all'"),
    };

    private static string DetailsOf(LogLine line) => Visible.Value(string.Join(',', line.Details.Split(',').Select(Uri.UnescapeDataString)));
}
