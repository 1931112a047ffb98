using System.Globalization;
using System.Text;
using Cluster.Api.V1;
using Cluster.Cli.Containers;
using Cluster.Client.Tasks;
using Cluster.DockerFormat.Usage;

namespace Cluster.Cli.Tasks;

/// <summary>Prints the processes of a container. Its node sends them as the table of <c>ps -ef</c>.</summary>
internal static class ProcessList
{
    public const string Example = "{{.PID}} {{.Command}}";

    /// <returns>The exit code.</returns>
    public static async Task<int> WriteAsync(
        CliContext context,
        ReportWriter report,
        DaemonConnection daemon,
        ExecTarget target,
        CancellationToken ct
    )
    {
        ExecStart start = new() { TaskId = target.Id, ListProcesses = true };
        await using MemoryStream table = new();
        CliContext receiver = report.IsRequested ? context with { OpenOutput = () => table } : context;
        int exitCode = await ExecCall.RunAsync(receiver, daemon, target.IsLocal, start, static _ => { }, ct);
        foreach (JsonObject process in Parse(Encoding.UTF8.GetString(table.ToArray())))
        {
            await report.WriteAsync(process);
        }

        return exitCode;
    }

    private static IEnumerable<JsonObject> Parse(string table) =>
        from row in ProcessTableJson.Of(table)["Processes"]!.AsArray()
        select ToJson([.. row!.AsArray().Select(static cell => (string)cell!)]);

    private static JsonObject ToJson(string[] cells) =>
        new()
        {
            ["UID"] = NumberOf(cells.ElementAtOrDefault(0)),
            ["PID"] = NumberOf(cells.ElementAtOrDefault(1)),
            ["PPID"] = NumberOf(cells.ElementAtOrDefault(2)),
            ["CPUPercent"] = NumberOf(cells.ElementAtOrDefault(3)),
            ["Started"] = cells.ElementAtOrDefault(4) ?? "",
            ["CPUSeconds"] = SecondsOf(cells.ElementAtOrDefault(5)),
            ["Command"] = cells.ElementAtOrDefault(6) ?? "",
        };

    private static long? NumberOf(string? cell) =>
        long.TryParse(cell, CultureInfo.InvariantCulture, out long number) ? number : null;

    private static long? SecondsOf(string? cell) =>
        TimeSpan.TryParse(cell, CultureInfo.InvariantCulture, out TimeSpan time) ? (long)time.TotalSeconds : null;
}
