using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>
/// Streams the log lines of a task, a service or a whole stack, then follows their output. The server searches, so that
/// a line is found among far more lines than a browser could hold.
/// </summary>
/// <param name="daemon">A connection with the viewer's permissions.</param>
/// <param name="events">The stream to the browser.</param>
/// <param name="request">Names a <c>task</c>, <c>service</c> or <c>stack</c>. It may have <c>find</c>, <c>stream</c>,
/// and <c>since</c> and <c>until</c> in milliseconds since 1970.</param>
internal sealed class LogFeed(ClusterConnection daemon, EventStream events, PageExchange request)
{
    /// <summary>The number of recent lines of each task without a filter.</summary>
    private const int LastLines = 200;

    /// <summary>The number of recent lines of each task that a filter without a start time looks at.</summary>
    private const int SearchedLines = 10_000;

    private readonly string[] _words = (request.Query("find") ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries);
    private readonly long? _since = Ticks(request.Query("since"));
    private readonly long? _until = Ticks(request.Query("until"));
    private readonly LogStream? _stream = request.Query("stream") switch
    {
        "stdout" => LogStream.Stdout,
        "stderr" => LogStream.Stderr,
        _ => null,
    };

    public async Task RunAsync(CancellationToken ct)
    {
        List<SubscribeLogsRequest> sources = await FindSourcesAsync(ct);

        // This event opens the stream for the browser even if there are no lines.
        await events.SendAsync("begin", new JsonObject(), ct);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await EventStream.RunUntilOneEndsAsync(
            [
                .. sources.Select(source => FollowAsync(source, ending.Token)),
                Task.Delay(Timeout.InfiniteTimeSpan, daemon.Clock, ending.Token),
            ],
            ending);
    }

    private async Task<List<SubscribeLogsRequest>> FindSourcesAsync(CancellationToken ct)
    {
        if (request.Query("task") is { } task) return [new() { TaskId = task }];
        if (request.Query("stack") is not { } stack) return [new() { ServiceId = request.Query("service") ?? "" }];
        return
        [
            .. (await daemon.ListServicesAsync(ct))
                .Where(row => row.Service.Spec.Labels.GetValueOrDefault(StackRecord.Label) == stack)
                .Select(static row => new SubscribeLogsRequest { ServiceId = row.Service.Id }),
        ];
    }

    private async Task FollowAsync(SubscribeLogsRequest source, CancellationToken ct)
    {
        bool isFiltered = _words.Length > 0 || _stream is not null || _until is not null;
        source.Follow = true;
        source.SinceTicks = _since ?? 0;
        source.Tail = _since is not null ? -1 : isFiltered ? SearchedLines : LastLines;
        using AsyncServerStreamingCall<LogBatch> logs = daemon.Logs.SubscribeLogs(source, cancellationToken: ct);
        while (await logs.ResponseStream.MoveNext(ct))
        {
            LogBatch batch = logs.ResponseStream.Current;
            JsonArray lines = new([.. batch.Lines.Where(IsWanted).Select(Of)]);
            if (lines.Count + batch.Notes.Count == 0) continue;
            await events.SendAsync("logs",
                new JsonObject { ["lines"] = lines, ["notes"] = JsonText.Of(batch.Notes) }, ct);
        }

        // Keep the stream open; otherwise the browser would reconnect and get the same lines.
        await Task.Delay(Timeout.InfiniteTimeSpan, daemon.Clock, ct);
    }

    /// <summary>A line must contain every word, in any case, and none of the words that begin with a minus.</summary>
    private bool IsWanted(LogLine line)
    {
        if (line.AtTicks > _until || (_stream is { } stream && line.Stream != stream)) return false;
        string text = _words.Length == 0 ? "" : line.Data.ToStringUtf8();
        return _words.All(word => word is ['-', _, ..]
            ? !text.Contains(word[1..], StringComparison.OrdinalIgnoreCase)
            : text.Contains(word, StringComparison.OrdinalIgnoreCase));
    }

    private static long? Ticks(string? milliseconds) => milliseconds switch
    {
        null or "" => null,
        _ when long.TryParse(milliseconds, NumberStyles.None, CultureInfo.InvariantCulture, out long value)
            && value <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds() =>
            DateTimeOffset.FromUnixTimeMilliseconds(value).UtcTicks,
        _ => throw new PageError($"'{milliseconds}' is not a valid time: choose one after 1970"),
    };

    private static JsonObject Of(LogLine line) => new()
    {
        ["task"] = line.TaskId,
        ["node"] = line.NodeId,
        ["at"] = ObjectJson.Milliseconds(line.AtTicks),
        ["isError"] = line.Stream == LogStream.Stderr,
        ["text"] = line.Data.ToStringUtf8().TrimEnd('\r', '\n'),
    };
}
