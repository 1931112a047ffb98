using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Alerts;

/// <summary>A destination of alerts, or of a heartbeat. Stored from <see cref="FeatureLevels.Third"/> on.</summary>
public sealed record ReceiverRecord
{
    public required ReceiverId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required ReceiverSpec Spec { get; init; }

    /// <summary>
    /// The teams whose member has added it. It gets only the problems of their stacks, and reaches only the servers that they
    /// may. Empty for an administrator's. Stored from <see cref="FeatureLevels.Fourth"/> on.
    /// </summary>
    public ValueList<string> Teams { get; init; } = [];

    /// <summary>Set by a restore from a backup, because the restored cluster may be a rehearsal beside the real one.</summary>
    public bool IsPaused { get; init; }

    /// <summary>That of a heartbeat stays empty: storing it would be a write at each interval.</summary>
    public DeliveryStatus Status { get; init; } = new();

    public string Name => Spec.Name;

    public bool GetsAlerts => !IsPaused && Spec.Type != ReceiverType.Heartbeat;
}

/// <summary>Identifies a receiver of alerts.</summary>
[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct ReceiverId(UInt128 Value) : ITypedId<ReceiverId>
{
    public static ReceiverId From(UInt128 value) => new(value);

    public int CompareTo(ReceiverId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value == UInt128.Zero ? "" : Base36.Format(Value);
}

/// <summary>The outcome of the attempts to reach a receiver.</summary>
public sealed record DeliveryStatus
{
    public ClusterTime SucceededAt { get; init; }

    /// <summary>Empty if the last attempt succeeded. Readers see it, so it has no text of the receiver.</summary>
    public string Error { get; init; } = "";

    public ClusterTime FailedAt { get; init; }

    /// <summary>The failures in a row that have led to <see cref="RetryAt"/>.</summary>
    public int Failures { get; init; }

    /// <summary>No message is attempted before this time.</summary>
    public ClusterTime RetryAt { get; init; }

    public long DeliveredTotal { get; init; }

    public long FailedTotal { get; init; }

    /// <summary>Resolved alerts that were given up.</summary>
    public long DroppedTotal { get; init; }

    /// <summary>Returns the status after an attempt. A delivery ends the backoff, and a failure leaves it to the caller.</summary>
    public DeliveryStatus After(DeliveryResult result, ClusterTime now)
    {
        DeliveryStatus noted = this with { Error = result.Error, FailedAt = result.Error.Length > 0 ? now : FailedAt };
        return result.Outcome == DeliveryOutcome.Delivered
            ? noted with
            {
                SucceededAt = now,
                Failures = 0,
                RetryAt = default,
                DeliveredTotal = DeliveredTotal + 1,
            }
            : noted with
            {
                FailedTotal = FailedTotal + 1,
            };
    }
}
