using System.Threading.Channels;
using Cluster.Api.V1;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Logs;

/// <summary>
/// One reader's subscription to the logs of some tasks on one node, with the queue of lines received. A slow reader
/// applies back-pressure to the agent.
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

    /// <summary>The registration that ends the subscription with the node's session.</summary>
    public CancellationTokenRegistration Session { get; set; }

    /// <summary>Returns true only once. Thread-safe.</summary>
    public bool TryClaim() => Interlocked.Exchange(ref _isClaimed, 1) == 0;

    /// <summary>Queues only the lines of requested tasks, and stamps them with the sender's node id.</summary>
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
        if (_open.Count == 0) End();
    }

    public void BreakOff() => End(isBroken: true);

    /// <summary>
    /// Whether the node disconnected midway. The reader checks it after draining the queue, which may have had no room
    /// for another message.
    /// </summary>
    public bool IsBroken { get; private set; }

    public void End(bool isBroken = false)
    {
        if (Interlocked.Exchange(ref _isEnded, 1) != 0) return;
        IsBroken = isBroken;
        Publications.Writer.TryComplete();
    }
}
