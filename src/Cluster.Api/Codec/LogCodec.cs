using Cluster.Model.Logs;

namespace Cluster.Api.Codec;

/// <summary>Converts the settings of log retention, searches, and the sources of logs.</summary>
public static class LogCodec
{
    internal static RowFormat RemovedNodeFormat =>
        new RowFormat<RemovedNodeKey, RemovedNode, Storage.RemovedNode>(
            Storage.Row.RowOneofCase.RemovedNode,
            "removed_node",
            static proto => new() { RemovedNode = proto },
            static row => row.RemovedNode
        )
        {
            WriteRow = static node =>
                new()
                {
                    NodeId = node.Key.NodeId.ToString(),
                    Name = node.Name,
                    DownSinceTicks = node.DownSince.Ticks,
                    RemovedAtTicks = node.RemovedAt.Ticks,
                },
            ReadRow = static proto =>
                new(KeyOf(proto), proto.Name, new(proto.DownSinceTicks), new(proto.RemovedAtTicks)),
            WriteKey = static key => new() { NodeId = key.NodeId.ToString() },
            ReadKey = KeyOf,
        };

    /// <summary>Returns null for the defaults, which older versions also understand.</summary>
    public static V1.LogRetentionLimits? ToProto(LogRetention retention)
    {
        if (retention == default)
        {
            return null;
        }

        V1.LogRetentionLimits proto = new();
        if (retention.Age is { } age)
        {
            proto.AgeTicks = age.Ticks;
        }

        if (retention.Bytes is { } bytes)
        {
            proto.Bytes = bytes;
        }

        return proto;
    }

    public static LogRetention ToModel(V1.LogRetentionLimits? proto) =>
        new(
            proto is { HasAgeTicks: true } ? new TimeSpan(proto.AgeTicks) : null,
            proto is { HasBytes: true } ? proto.Bytes : null
        );

    public static V1.TaskLogSource ToProto(LogSource source) =>
        new()
        {
            TaskId = source.TaskId.ToString(),
            ServiceId = source.ServiceId.ToString(),
            ServiceName = source.ServiceName,
            Stack = source.Stack,
            Slot = source.Slot,
        };

    /// <exception cref="CodecException">An id is malformed.</exception>
    public static LogSource ToModel(V1.TaskLogSource proto, NodeId node) =>
        new(
            FieldReader.RequiredId<TaskId>(proto.TaskId, "task_id"),
            node,
            FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"),
            proto.ServiceName,
            proto.Slot,
            proto.Stack
        );

    public static Result<LogFilter> FilterOf(V1.LogSearch search) =>
        LogFilter.Create([
            .. search.Matches.Select(static match => new LogPattern(match.Pattern)
            {
                IsFixed = match.Fixed,
                IgnoresCase = match.IgnoreCase,
                IsExcluded = match.Excluded,
            }),
        ]);

    /// <exception cref="CodecException">An id is malformed.</exception>
    public static LogSelector SelectorOf(V1.NodeLogQuery query)
    {
        V1.LogSearch search = query.Search ?? new();
        LogSelector selector = new()
        {
            Services = search
                .ServiceIds.Select(static id => FieldReader.RequiredId<ServiceId>(id, "service_ids"))
                .ToHashSet(),
            Names = [.. search.Names],
            Stack = search.Stack,
        };
        return query.Scoped ? selector with { Scope = new() { Stacks = [.. query.ScopeStacks] } } : selector;
    }

    private static RemovedNodeKey KeyOf(Storage.RemovedNode proto) =>
        new(FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"));
}
