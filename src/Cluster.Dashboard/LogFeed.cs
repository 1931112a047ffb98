using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Logs;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Dashboard;

/// <summary>
/// Streams the log lines of a task, a service or a whole stack, then follows their output. The nodes search, so that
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

    /// <summary>The number of recent matching lines of each task without a start time: all that the page keeps.</summary>
    private const int LastMatches = 5000;

    private readonly long? _since = Ticks(request.Query("since"));

    /// <summary>A line must contain every word, in any case, and none of the words that begin with a minus.</summary>
    private readonly LogSearch _search = new()
    {
        UntilTicks = Ticks(request.Query("until")) ?? 0,
        Matches = { (request.Query("find") ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(MatchOf) },
        Stream = request.Query("stream") switch
        {
            "stdout" => LogStream.Stdout,
            "stderr" => LogStream.Stderr,
            _ => LogStream.Unspecified,
        },
    };

    public async Task RunAsync(CancellationToken ct)
    {
        Model.Result<LogFilter> filter = LogCodec.FilterOf(_search);
        if (filter.Error is { } error) throw new PageError(error.Message);
        string[]? members = await FindServicesOfStackAsync(ct);

        // This event opens the stream for the browser even if there are no lines.
        await events.SendAsync("begin", new JsonObject(), ct);
        if (members is null)
        {
            string? task = request.Query("task");
            await FollowAsync(NewRequest(task ?? "", task is null ? request.Query("service") ?? "" : ""), filter.Value, ct);
        }
        else if (members.Length > 0)
        {
            await FollowStackAsync(members, filter.Value, ct);
        }

        // Keep the stream open; otherwise the browser would reconnect and get the same lines.
        await Task.Delay(Timeout.InfiniteTimeSpan, daemon.Clock, ct);
    }

    /// <summary>Returns null unless the request is for a stack.</summary>
    private async Task<string[]?> FindServicesOfStackAsync(CancellationToken ct)
    {
        if (request.Query("task") is not null || request.Query("stack") is not { } stack) return null;
        return
        [
            .. (await daemon.ListServicesAsync(ct))
                .Where(row => row.Service.Spec.Labels.GetValueOrDefault(StackRecord.Label) == stack)
                .Select(static row => row.Service.Id),
        ];
    }

    private async Task FollowStackAsync(string[] services, LogFilter filter, CancellationToken ct)
    {
        SubscribeLogsRequest all = NewRequest(taskId: "", serviceId: "");
        all.Search.ServiceIds.Add(services);
        try
        {
            await FollowAsync(all, filter, ct);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.InvalidArgument)
        {
            // An older manager serves one service in a call.
            await Parallel.ForEachAsync(
                services, new ParallelOptions { MaxDegreeOfParallelism = services.Length, CancellationToken = ct },
                async (service, ending) => await FollowAsync(NewRequest(taskId: "", service), filter, ending));
        }
    }

    private SubscribeLogsRequest NewRequest(string taskId, string serviceId)
    {
        long lines = _search.Equals(new LogSearch()) ? LastLines : LastMatches;
        return new SubscribeLogsRequest
        {
            TaskId = taskId,
            ServiceId = serviceId,
            Follow = true,
            SinceTicks = _since ?? 0,
            Tail = _since is null ? lines : -1,
            Search = _search.Clone(),
        };
    }

    private async Task FollowAsync(SubscribeLogsRequest source, LogFilter filter, CancellationToken ct)
    {
        LogBatchFilter forOlderManager = new(_search, filter);
        using AsyncServerStreamingCall<LogBatch> logs = daemon.Logs.SubscribeLogs(source, cancellationToken: ct);
        while (await logs.ResponseStream.MoveNext(ct))
        {
            LogBatch batch = logs.ResponseStream.Current;
            forOlderManager.Apply(batch);
            if (batch.Lines.Count + batch.Sources.Count + batch.Notes.Count + batch.Warnings.Count == 0) continue;
            JsonObject content = new()
            {
                ["sources"] = new JsonArray([.. batch.Sources.Select(Of)]),
                ["lines"] = new JsonArray([.. batch.Lines.Select(Of)]),
                ["notes"] = JsonText.Of(batch.Notes.Concat(batch.Warnings)),
            };
            await events.SendAsync("logs", content, ct);
        }
    }

    private static LogMatch MatchOf(string word)
    {
        bool isExcluded = word is ['-', _, ..];
        return new LogMatch { Pattern = isExcluded ? word[1..] : word, Fixed = true, IgnoreCase = true, Excluded = isExcluded };
    }

    private static JsonObject Of(TaskLogSource source) => new()
    {
        ["task"] = source.TaskId,
        ["service"] = source.ServiceId,
        ["name"] = source.Slot == 0 ? source.ServiceName : string.Create(CultureInfo.InvariantCulture, $"{source.ServiceName}.{source.Slot}"),
    };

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
