using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Logs;
using Cluster.Store;

namespace Cluster.Manager.Logs;

/// <summary>
/// Takes from a node's answers only what the node was asked for. It cannot speak for another node or its tasks.
/// </summary>
internal sealed class NodeLogGuard(NodeId node, IEnumerable<LogSource> listed, LogSelection selection)
{
    /// <summary>More than a node retains.</summary>
    private const int MaxSelected = 50_000;

    private readonly string _nodeId = node.ToString();

    /// <summary>A task's source is null once the reader has it.</summary>
    private readonly Dictionary<string, LogSource?> _tasks = listed.ToDictionary(
        static source => source.TaskId.ToString(),
        static LogSource? (source) => source,
        StringComparer.Ordinal
    );

    /// <summary>The tasks that the node has selected itself, and that have lines.</summary>
    public List<TaskId> Selected { get; } = [];

    /// <summary>Accepts the lines of the further tasks that a batch announces.</summary>
    public void Admit(IEnumerable<TaskLogSource> sources, StoreView view)
    {
        foreach (LogSource source in sources.Select(TryRead).OfType<LogSource>())
        {
            bool isElsewhere = view.GetTask(source.TaskId) is { } task && task.NodeId != node;
            if (
                !isElsewhere
                && selection.Covers(view, source)
                && Selected.Count < MaxSelected
                && _tasks.TryAdd(source.TaskId.ToString(), source)
            )
            {
                Selected.Add(source.TaskId);
            }
        }
    }

    /// <summary>Returns the lines of accepted tasks, with the sources that the reader lacks.</summary>
    public LogBatch Accept(LogBatch answer)
    {
        LogBatch batch = new() { HasRetained = answer.HasRetained };
        foreach (LogLine line in answer.Lines)
        {
            if (!_tasks.TryGetValue(line.TaskId, out LogSource? source))
            {
                continue;
            }

            if (source is not null)
            {
                batch.Sources.Add(LogCodec.ToProto(source));
                _tasks[line.TaskId] = null;
            }

            line.NodeId = _nodeId;
            batch.Lines.Add(line);
        }

        return batch;
    }

    private LogSource? TryRead(TaskLogSource source)
    {
        try
        {
            return LogCodec.ToModel(source, node);
        }
        catch (CodecException)
        {
            return null;
        }
    }
}
