using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Live;

/// <summary>Shows container usage once, or repeatedly until interrupted. On a terminal it redraws in place.</summary>
/// <param name="context">Provides the output.</param>
/// <param name="readAsync">Takes one sample.</param>
internal sealed class UsageView(CliContext context, Func<CancellationToken, Task<IReadOnlyList<NodeUsage>>> readAsync)
{
    /// <summary>CPU usage is the difference between two samples.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2), FirstPeriod = TimeSpan.FromSeconds(1);

    private const string ClearScreen = "\e[H\e[2J";

    /// <summary>False if a program reads the output, which must not get the sequence that clears a terminal.</summary>
    public bool Redraws { get; init; } = true;

    /// <param name="isOnce">Whether to show only one sample.</param>
    /// <param name="draw">Writes the whole view. It may make further calls; the previous view stays until it is
    /// done.</param>
    /// <param name="ct">Stops the view.</param>
    public async Task ShowAsync(bool isOnce, Func<UsageSnapshot, TextWriter, Task> draw, CancellationToken ct)
    {
        UsageSnapshot look = new(await readAsync(ct), Before: null);
        for (TimeSpan period = FirstPeriod; ; period = Period)
        {
            await Task.Delay(period, context.Time, ct);
            look = new UsageSnapshot(await readAsync(ct), look with { Before = null });
            StringWriter picture = new() { NewLine = "\n" };
            await draw(look, picture);
            if (!isOnce && Redraws && context.IsTerminal) await context.RawOutput.WriteAsync(ClearScreen);
            await context.Output.WriteAsync(picture.ToString());
            foreach (NodeUsage node in look.Nodes.Where(static node => node.Error.Length > 0))
                await context.Error.WriteLineAsync($"node {node.NodeId}: {node.Error}");
            await context.Output.FlushAsync(ct);
            if (isOnce) return;
        }
    }

    /// <summary>Samples the nodes of the cluster.</summary>
    public static async Task<IReadOnlyList<NodeUsage>> ReadClusterAsync(DaemonConnection daemon, ReadUsageRequest request, CancellationToken ct)
    {
        using AsyncServerStreamingCall<NodeUsage> call = daemon.Usage.ReadUsage(request, daemon.Soon(ct));
        List<NodeUsage> nodes = [];
        await foreach (NodeUsage node in call.ResponseStream.ReadAllAsync(ct)) nodes.Add(node);
        return nodes;
    }
}

/// <summary>Formats one container's usage with the terms and columns of <c>docker stats</c>.</summary>
internal static class UsageRow
{
    public static readonly IReadOnlyList<ListColumn> Columns =
    [
        new("CPUPerc", "CPU %"), new("MemUsage", "MEM USAGE / LIMIT"), new("MemPerc", "MEM %"), new("NetIO", "NET I/O"),
        new("BlockIO", "BLOCK I/O"), new("PIDs", "PIDS"),
    ];

    public static JsonObject Of(TaskUsage usage, string name, UsageSnapshot look) => new()
    {
        ["ID"] = usage.TaskId,
        ["Name"] = name,
        ["CPUPerc"] = HumanText.Percent(look.CpuOf(usage)),
        ["MemUsage"] = $"{HumanText.DecimalSize(usage.MemoryBytes)} / "
            + (usage.MemoryLimitBytes > 0 ? HumanText.DecimalSize(usage.MemoryLimitBytes) : "-"),
        ["MemPerc"] = usage.MemoryLimitBytes > 0 ? HumanText.Percent((double)usage.MemoryBytes / usage.MemoryLimitBytes) : "-",
        ["NetIO"] = $"{HumanText.DecimalSize(usage.ReceivedBytes)} / {HumanText.DecimalSize(usage.SentBytes)}",
        ["BlockIO"] = $"{HumanText.DecimalSize(usage.ReadBytes)} / {HumanText.DecimalSize(usage.WrittenBytes)}",
        ["PIDs"] = usage.Processes,
    };
}
