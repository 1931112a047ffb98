using System.Collections.Concurrent;
using Cluster.Api.V1;
using Cluster.Control.Dispatch;
using Cluster.Manager.Hosting;
using Cluster.Manager.Sessions;

namespace Cluster.Manager.LogRelaying;

/// <summary>Brings readers of logs and the agents that have them together. Thread-safe.</summary>
internal sealed class LogBroker(ControlThread control, AgentSessions sessions, IIdSource ids)
{
    private readonly ConcurrentDictionary<string, LogSubscription> _subscriptions = new(StringComparer.Ordinal);

    /// <summary>Asks the node's agent for the logs; null when the node has no session here.</summary>
    public async Task<LogSubscription?> OpenAsync(
        NodeId nodeId, IReadOnlyList<TaskId> tasks, bool follow, long tail, long sinceTicks, CancellationToken ct)
    {
        LogSubscription subscription = new(Base36.Format(ids.Next()), nodeId, tasks);
        _subscriptions[subscription.Id] = subscription;
        LogRequest request = new() { SubscriptionId = subscription.Id, Follow = follow, Tail = tail, SinceTicks = sinceTicks };
        request.TaskIds.Add(tasks.Select(task => task.ToString()));
        try
        {
            if (await control.AskAsync(() => TrySend(nodeId, request), ct) is { } session)
            {
                subscription.Session = session.Ended.Register(subscription.BreakOff);
                return subscription;
            }
        }
        catch
        {
            // The agent may be asked all the same, and publishes for nobody until it is told.
            Close(subscription);
            throw;
        }

        _subscriptions.TryRemove(subscription.Id, out _);
        return null;
    }

    public void Close(LogSubscription subscription)
    {
        if (!_subscriptions.TryRemove(subscription.Id, out _)) return;
        subscription.Session.Dispose();
        subscription.End(null);
        control.TryPost(() => TrySend(subscription.NodeId, new LogRequest { SubscriptionId = subscription.Id, Close = true }));
    }

    /// <summary>
    /// Null when nobody waits for it (any more), it is another node's, or a call has claimed it: what a subscription queues is bounded for one.
    /// </summary>
    public LogSubscription? Claim(string id, NodeId publisher) =>
        _subscriptions.TryGetValue(id, out LogSubscription? subscription) && subscription.NodeId == publisher && subscription.TryClaim()
            ? subscription
            : null;

    /// <summary>The session that takes it; null: none does.</summary>
    private AgentStream? TrySend(NodeId nodeId, LogRequest request) =>
        sessions.Find(nodeId)?.Stream is AgentStream stream && stream.TrySend(new ManagerMessage { LogRequest = request }) ? stream : null;
}
