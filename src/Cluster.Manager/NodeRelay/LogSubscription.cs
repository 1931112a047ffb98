using System.Threading.Channels;
using Cluster.Api.V1;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.LogRelaying;

/// <summary>
/// One reader's wish to see the logs of some tasks of one node, and what arrives for it. The agent is held back when the reader is slow.
/// </summary>
internal sealed class LogSubscription(string id, NodeId nodeId, IEnumerable<TaskId> tasks)
{
    private const int MaxQueuedPublications = 64;

    private readonly HashSet<TaskId> _open = [.. tasks];
    private int _isClaimed;
    private int _isEnded;

    public string Id => id;

    public NodeId NodeId => nodeId;

    public Channel<LogPublication> Publications { get; } = Channel.CreateBounded<LogPublication>(new BoundedChannelOptions(MaxQueuedPublications));

    /// <summary>Ends it with the node's session.</summary>
    public CancellationTokenRegistration Session { get; set; }

    /// <summary>True once. Thread-safe.</summary>
    public bool TryClaim() => Interlocked.Exchange(ref _isClaimed, 1) == 0;

    /// <summary>Only lines of tasks that were asked for, under the sender's own name.</summary>
    public async Task PublishAsync(LogPublication publication, CancellationToken ct)
    {
        for (int i = publication.Lines.Count - 1; i >= 0; i--)
        {
            LogLine line = publication.Lines[i];
            if (!TaskId.TryParse(line.TaskId, out TaskId task) || !_open.Contains(task)) publication.Lines.RemoveAt(i);
            else line.NodeId = nodeId.ToString();
        }

        if (publication.Lines.Count > 0 || publication.Error.Length > 0) await Publications.Writer.WriteAsync(publication, ct);
        if (publication.EndOfTask.Length > 0 && TaskId.TryParse(publication.EndOfTask, out TaskId ended)) _open.Remove(ended);
        if (_open.Count == 0) End(null);
    }

    public void BreakOff() => End($"node {nodeId} broke off in the middle of its logs");

    /// <summary>Why it has ended before its end; for who has read all publications. They may be too many for one more.</summary>
    public string? Note { get; private set; }

    public void End(string? note)
    {
        if (Interlocked.Exchange(ref _isEnded, 1) != 0) return;
        Note = note;
        Publications.Writer.TryComplete();
    }
}
