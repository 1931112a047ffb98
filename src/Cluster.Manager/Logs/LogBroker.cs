using System.Collections.Concurrent;
using Cluster.Api.V1;
using Cluster.Control.Dispatcher;
using Cluster.Manager.Dispatcher;
using Cluster.Manager.EventLoop;

namespace Cluster.Manager.Logs;

/// <summary>Connects log readers with the agents that have the logs. Thread-safe.</summary>
internal sealed class LogBroker(ManagerEventLoop control, AgentSessions sessions, IIdSource ids)
{
    private readonly ConcurrentDictionary<string, LogSubscription> _subscriptions = new(StringComparer.Ordinal);

    /// <summary>Asks the node's agent for the logs. Returns null if the node has no session on this manager.</summary>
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
            // The request may still reach the agent, which would publish with no reader until it is told to stop.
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
        subscription.End();
        control.TryPost(() => TrySend(subscription.NodeId, new LogRequest { SubscriptionId = subscription.Id, Close = true }));
    }

    /// <summary>
    /// Returns null if no reader waits for the subscription, it belongs to another node, or it is already claimed. A
    /// subscription's queue is bounded for one publisher.
    /// </summary>
    public LogSubscription? Claim(string id, NodeId publisher) =>
        _subscriptions.TryGetValue(id, out LogSubscription? subscription) && subscription.NodeId == publisher && subscription.TryClaim()
            ? subscription
            : null;

    /// <summary>Returns the session stream that accepted the request, or null if there is none.</summary>
    private AgentStream? TrySend(NodeId nodeId, LogRequest request) =>
        sessions.Find(nodeId)?.Stream is AgentStream stream && stream.TrySend(new ManagerMessage { LogRequest = request }) ? stream : null;
}
