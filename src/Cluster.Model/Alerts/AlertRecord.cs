using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Alerts;

/// <summary>
/// What one receiver knows of one problem: how long it has lasted, and the alert about it. A new leader continues from
/// here. Stored from <see cref="FeatureLevels.Third"/> on.
/// </summary>
public sealed record AlertRecord
{
    public required AlertKey Key { get; init; }

    /// <summary>None while the problem is absent.</summary>
    public ClusterTime PresentSince { get; init; }

    /// <summary>Set while the problem is absent, but not for long enough to count as gone.</summary>
    public ClusterTime AbsentSince { get; init; }

    /// <summary>How long the problem was present before its short absences.</summary>
    public TimeSpan Lasted { get; init; }

    /// <summary>When recent alerts about the problem fired, oldest first.</summary>
    public ValueList<ClusterTime> Firings { get; init; } = [];

    /// <summary>Exists from the firing until the resolution is delivered. The next alert waits for that, which keeps the order.</summary>
    public FiredAlert? Alert { get; init; }
}

[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct AlertKey(ReceiverId ReceiverId, string ProblemId) : IComparable<AlertKey>
{
    public int CompareTo(AlertKey other)
    {
        int order = ReceiverId.CompareTo(other.ReceiverId);
        return order == 0 ? string.CompareOrdinal(ProblemId, other.ProblemId) : order;
    }
}

/// <summary>An alert, which consists of two messages: the firing, and then the resolution.</summary>
public sealed record FiredAlert
{
    public required string Id { get; init; }

    public required AlertContent Content { get; init; }

    public ClusterTime FiredAt { get; init; }

    /// <summary>When the problem ended. None while the alert is firing.</summary>
    public ClusterTime ResolvedAt { get; init; }

    /// <summary>Whether the problem keeps coming back, so that the resolution waits longer.</summary>
    public bool IsFlapping { get; init; }

    /// <summary>Whether it has become critical since it fired. Stored since <see cref="FeatureLevels.Fourth"/>.</summary>
    public bool IsEscalated { get; init; }

    /// <summary>Whether the firing has been delivered.</summary>
    public bool IsSent { get; init; }

    /// <summary>How often the receiver has refused the next message.</summary>
    public int Rejections { get; init; }

    public ClusterTime RetryAt { get; init; }

    public bool IsFiring => ResolvedAt.IsNone;

    public int PendingMessages => (IsSent ? 0 : 1) + (IsFiring ? 0 : 1);

    /// <summary>The id of the next message. All attempts to deliver it have the same.</summary>
    public string MessageId =>
        this switch
        {
            { IsSent: true } => $"{Id}-resolved",
            { IsEscalated: true } => $"{Id}-critical",
            _ => $"{Id}-firing",
        };
}
