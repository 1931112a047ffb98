using System.Globalization;
using System.Text;
using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.Cli.Output;

/// <summary>
/// Prints container output for <c>logs</c>. A long line arrives in parts, possibly interleaved with other lines, and is
/// shown once it is complete.
/// </summary>
internal sealed class LogText(CliContext context, ReportWriter report, bool hasTime, bool hasDetails)
{
    /// <summary>Longer lines are split.</summary>
    private const int MaxCharacters = 16 << 20;

    private readonly Dictionary<(string TaskId, LogStream Stream), BegunLine> _begun = [];

    public async Task WriteAsync(LogLine line, LogOrigin origin)
    {
        (string, LogStream) source = (line.TaskId, line.Stream);
        if (!_begun.Remove(source, out BegunLine? begun)) begun = new(line, origin, new StringBuilder());
        begun.Text.Append(line.Data.ToStringUtf8());
        if (line.GoesOn && begun.Text.Length < MaxCharacters) _begun[source] = begun;
        else await WriteAsync(begun, isComplete: true);
    }

    public Task FlushAsync() => report.FlushAsync();

    /// <summary>Prints any unfinished lines at the end of the stream.</summary>
    public async Task EndAsync()
    {
        foreach (BegunLine begun in _begun.Values) await WriteAsync(begun, isComplete: false);
        _begun.Clear();
        await FlushAsync();
    }

    private Task WriteAsync(BegunLine line, bool isComplete)
    {
        string message = isComplete ? line.Text.ToString().TrimEnd('\r', '\n') : line.Text.ToString();
        if (report.IsRequested) return report.WriteAsync(LogJson.Of(line.First, line.Origin, message, hasDetails));
        string time = hasTime ? new ClusterTime(line.First.AtTicks) + " " : "";
        string details = hasDetails && line.First.Details.Length > 0 ? DetailsOf(line.First) + " " : "";
        string text = time + line.Origin.Prefix + details + message;
        TextWriter writer = WriterOf(line.First.Stream);
        return isComplete ? writer.WriteLineAsync(text) : writer.WriteAsync(text);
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

    private sealed record BegunLine(LogLine First, LogOrigin Origin, StringBuilder Text);
}
