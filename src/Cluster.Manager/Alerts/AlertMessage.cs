using Cluster.Model.Alerts;
using Cluster.Model.Time;

namespace Cluster.Manager.Alerts;

internal enum MessageStatus
{
    Firing,
    Resolved,
    Test,
}

/// <summary>One message to a receiver, before it gets the receiver's format.</summary>
internal sealed record AlertMessage(MessageStatus Status, FiredAlert Alert, ClusterId ClusterId, ReceiverSpec Receiver)
{
    private const int ShortIdLength = 12;

    /// <summary>The same in every attempt, so that a receiver can discard duplicates.</summary>
    public string Id => Status == MessageStatus.Test ? $"{Alert.Id}-test" : Alert.MessageId;

    /// <summary>Null unless the receiver is a team's.</summary>
    public TeamDelivery? Team { get; init; }

    public AlertContent Content => Alert.Content;

    public string ClusterName =>
        Receiver.ClusterName.Length > 0 ? Receiver.ClusterName : ClusterId.ToString()[..ShortIdLength];

    /// <summary>Returns the next message of an alert.</summary>
    public static AlertMessage Of(FiredAlert alert, ClusterId cluster, ReceiverSpec receiver) =>
        new(alert.IsSent ? MessageStatus.Resolved : MessageStatus.Firing, alert, cluster, receiver);

    public static AlertMessage ForTest(string id, ClusterId cluster, ReceiverSpec receiver, ClusterTime now)
    {
        AlertContent content = new()
        {
            ProblemId = "test",
            Kind = "test",
            SubjectKind = "cluster",
            Since = now,
            Summary = $"test message for receiver {receiver.Name}",
            Reason = "somebody has requested this message; it reports no problem",
            NextCommand = "cluster alert ls",
        };
        return new(
            MessageStatus.Test,
            new FiredAlert
            {
                Id = id,
                Content = content,
                FiredAt = now,
            },
            cluster,
            receiver
        );
    }
}
