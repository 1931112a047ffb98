using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Google.Protobuf;
using LogBatch = Cluster.Api.V1.LogBatch;
using LogStream = Cluster.Api.V1.LogStream;
using NodeLogQuery = Cluster.Api.V1.NodeLogQuery;

namespace Cluster.Agent.Logs;

/// <summary>
/// Answers a manager's search of this node's logs. A failure is sent as a note, because the manager takes an error for
/// the answer of an older version.
/// </summary>
internal sealed class LogQueryServer(ILogStore logs, NodeId self)
{
    /// <param name="others">The number of other searches that are open.</param>
    public async Task<int> ServeAsync(NodeLogQuery query, int others, IExecClient manager, CancellationToken ct)
    {
        try
        {
            if (others >= LogPublisher.Limit)
            {
                throw new RuntimeException(
                    $"it serves at most {LogPublisher.Limit} log requests at once; try again later",
                    IsTemporary: true
                );
            }

            HashSet<TaskId> announced = [];
            await foreach (LogSearchStep step in logs.SearchAsync(PlanOf(query), ct))
            {
                await manager.WriteAsync(ContainerStream.Stdout, BatchOf(step, announced).ToByteArray(), ct);
            }
        }
        catch (Exception e) when (e is RuntimeException or CodecException or IOException or UnauthorizedAccessException)
        {
            await manager.WriteAsync(ContainerStream.Stdout, new LogBatch { Notes = { e.Message } }.ToByteArray(), ct);
        }

        return 0;
    }

    private static LogBatch BatchOf(LogSearchStep step, HashSet<TaskId> announced)
    {
        LogBatch batch = new() { HasRetained = step.HasRetained, CaughtUp = step.IsCaughtUp };
        foreach (FoundLogLine found in step.Lines)
        {
            if (found.Source is { } source && announced.Add(found.TaskId))
            {
                batch.Sources.Add(LogCodec.ToProto(source));
            }

            batch.Lines.Add(LogPublications.ToProto(found.Line, found.TaskId.ToString(), nodeId: ""));
        }

        return batch;
    }

    private static TaskId TaskIdOf(string text) =>
        TaskId.TryParse(text, out TaskId id) ? id : throw new CodecException("task_ids", $"'{text}' is not an id");

    private LogSearchPlan PlanOf(NodeLogQuery query)
    {
        Api.V1.LogSearch search = query.Search ?? new();
        Dictionary<TaskId, long> positions = [];
        foreach (Api.V1.TaskLogPosition position in query.Positions)
        {
            positions[TaskIdOf(position.TaskId)] = position.AtTicks;
        }

        return new LogSearchPlan
        {
            NodeId = self,
            Tasks = [.. query.TaskIds.Select(TaskIdOf)],
            Selector = LogCodec.SelectorOf(query),
            Filter = LogCodec.FilterOf(search).OrReject(),
            Stream = search.Stream switch
            {
                LogStream.Stdout => ContainerStream.Stdout,
                LogStream.Stderr => ContainerStream.Stderr,
                _ => null,
            },
            Follow = query.Follow,
            Tail = query.Tail,
            Since = query.SinceTicks,
            Until = search.UntilTicks == 0 ? long.MaxValue : search.UntilTicks,
            RetainedSince = search.RetainedSinceTicks,
            Positions = positions,
        };
    }
}
