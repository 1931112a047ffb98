using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.Cli.Live;

/// <summary>The table of <c>top --since</c> and <c>service stats --since</c>: mean usage, oldest first.</summary>
internal static class FigureTable
{
    public const string Help = "Takes a duration of at most 24h, or a timestamp";

    private const int Rows = 24;

    private static readonly TimeSpan Kept = TimeSpan.FromHours(24);

    private static readonly ListFormat Format = new(
        [
            new("Time", "TIME"), new("CPUPerc", "CPU %"), new("MemUsage", "MEM USAGE"),
            new("NetIO", "NET I/O PER SECOND"),
            new("BlockIO", "BLOCK I/O PER SECOND"), new("Requests", "REQUESTS/S"), new("Errors", "ERRORS/S"),
        ],
        "{{.Time}}\t{{.CPUPerc}}\t{{.MemUsage}}\t{{.NetIO}}\t{{.BlockIO}}\t{{.Requests}}\t{{.Errors}}");

    /// <param name="request">Names the subject.</param>
    /// <param name="since">The value of <c>--since</c>.</param>
    public static Task WriteAsync(
        CliContext context, DaemonConnection daemon, ReadFiguresRequest request, string since, string? format, CancellationToken ct) =>
        ReadAsync(context, daemon, request, since, points => Format.WriteAsync(context.Output, format, quiet: false, points.Select(Row)), ct);

    /// <summary>Prints an object with numbers for each row.</summary>
    public static Task ReportAsync(
        CliContext context, DaemonConnection daemon, ReadFiguresRequest request, string since, ReportWriter report, CancellationToken ct) =>
        ReadAsync(context, daemon, request, since, async points =>
        {
            foreach ((ClusterTime at, UsageFigures figures) in points) await report.WriteAsync(TopJson.Of(at, figures));
        }, ct);

    private static async Task ReadAsync(
        CliContext context, DaemonConnection daemon, ReadFiguresRequest request, string since,
        Func<IEnumerable<(ClusterTime At, UsageFigures Figures)>, Task> printAsync, CancellationToken ct)
    {
        ClusterTime now = ClusterTime.FromUtc(context.Time.GetUtcNow());
        TimeSpan span = now - PointInTime.Parse("--since", since, context.Time);
        if (span <= TimeSpan.Zero) throw new CliException($"--since {since} is not in the past");
        if (span > Kept)
            throw new CliException($"--since {since} is too long ago: nodes keep metrics for 24h; use Prometheus for longer retention");
        (request.Seconds, request.Points) = ((int)Math.Ceiling(span.TotalSeconds), Rows);
        ReadFiguresResponse read =
            await daemon.CallAsync(() => daemon.Insight.ReadFiguresAsync(request, daemon.Soon(ct)));
        await printAsync(read.Points.Select(point => (
            new ClusterTime(read.FromTicks) + TimeSpan.FromSeconds(point.Step * read.StepSeconds), point.Figures)));
        await context.Output.FlushAsync(ct);
        if (read.Coverage.Silent.Count > 0)
        {
            await context.Error.WriteLineAsync(
                "Metrics are missing for nodes that are down, do not respond or run an older version: "
                + string.Join(", ", read.Coverage.Silent));
        }

        if (read.Coverage.NotAsked > 0)
            await context.Error.WriteLineAsync($"Metrics are missing for {read.Coverage.NotAsked} nodes that were not queried.");
    }

    private static JsonObject Row((ClusterTime At, UsageFigures Figures) point) => RowOf(point.At, point.Figures);

    private static JsonObject RowOf(ClusterTime at, UsageFigures figures) => new()
    {
        ["Time"] = HumanText.Minute(at),
        ["CPUPerc"] = HumanText.Percent(figures.Cpus),
        ["MemUsage"] = Size(figures.MemoryBytes),
        ["NetIO"] = $"{Size(figures.ReceivedBytes)} / {Size(figures.SentBytes)}",
        ["BlockIO"] = $"{Size(figures.ReadBytes)} / {Size(figures.WrittenBytes)}",
        ["Requests"] = figures.Requests.ToString("0.##", CultureInfo.InvariantCulture),
        ["Errors"] = figures.Errors.ToString("0.##", CultureInfo.InvariantCulture),
    };

    private static string Size(float bytes) => HumanText.DecimalSize((long)bytes);
}
