using System.Security.Cryptography;
using System.Text;
using Cluster.Model.Alerts;

namespace Cluster.Control.Alerts;

/// <summary>The life of one problem for one receiver: waiting, firing, resolved, forgotten. Each step returns the next record.</summary>
internal static class AlertTiming
{
    /// <summary>The alert with this number within <see cref="FlapWindow"/> is that of a flapping problem.</summary>
    public const int FlappingFrom = 3;

    public static readonly TimeSpan FlapWindow = TimeSpan.FromHours(1);

    /// <summary>How long a flapping problem must be gone before it is resolved.</summary>
    public static readonly TimeSpan FlapHold = TimeSpan.FromMinutes(30);

    /// <summary>How long after its end a problem is still worth a message.</summary>
    public static readonly TimeSpan MaxMessageAge = TimeSpan.FromHours(24);

    /// <summary>Notes whether the problem is present. Short absences add up to one episode, so a constant flicker is no blip.</summary>
    public static AlertRecord Observe(AlertRecord record, bool isPresent, TimeSpan wait, ClusterTime now)
    {
        if (isPresent)
        {
            return record.PresentSince.IsNone ? record with { PresentSince = now, AbsentSince = default } : record;
        }

        if (!record.PresentSince.IsNone)
        {
            TimeSpan lasted = record.Lasted + (now - record.PresentSince);
            record = record with { PresentSince = default, AbsentSince = now, Lasted = lasted };
        }

        return GoneAt(record, wait) <= now ? EndEpisode(record) : record;
    }

    /// <summary>Returns when the problem will have lasted long enough, or null if it cannot fire as things are.</summary>
    public static ClusterTime? DueAt(AlertRecord record, TimeSpan wait)
    {
        bool isWaiting = !record.PresentSince.IsNone && record.Alert is null;
        return isWaiting ? record.PresentSince + Longer(wait - record.Lasted, TimeSpan.Zero) : null;
    }

    public static AlertRecord Fire(AlertRecord record, AlertContent content, ClusterTime now)
    {
        ValueList<ClusterTime> firings = [.. record.Firings.Where(at => now - at < FlapWindow), now];
        FiredAlert alert = new()
        {
            Id = IdOf(record.Key, now),
            Content = content,
            FiredAt = now,
            IsFlapping = firings.Count >= FlappingFrom,
        };
        return record with { Alert = alert, Firings = firings };
    }

    /// <summary>Returns when an absent problem counts as gone.</summary>
    public static ClusterTime? GoneAt(AlertRecord record, TimeSpan wait)
    {
        bool isFlapping = record.Alert is { IsFiring: true, IsFlapping: true };
        return record.AbsentSince.IsNone ? null : record.AbsentSince + (isFlapping ? Longer(wait, FlapHold) : wait);
    }

    /// <summary>Returns when an undelivered alert is given up. One whose problem lasts never is.</summary>
    public static ClusterTime? ExpiresAt(AlertRecord record) =>
        record.Alert is { IsFiring: false } alert ? alert.ResolvedAt + MaxMessageAge : null;

    /// <summary>Returns when the record has nothing left to remember, or null while it is in use.</summary>
    public static ClusterTime? ForgottenAt(AlertRecord record)
    {
        bool isInUse = record.Alert is not null || !record.PresentSince.IsNone || !record.AbsentSince.IsNone;
        if (isInUse)
        {
            return null;
        }

        return record.Firings.IsEmpty ? ClusterTime.Zero : record.Firings[^1] + FlapWindow;
    }

    private static AlertRecord EndEpisode(AlertRecord record) =>
        new()
        {
            Key = record.Key,
            Firings = record.Firings,
            Alert = record.Alert is { IsFiring: true } firing
                ? firing with
                {
                    ResolvedAt = record.AbsentSince,
                }
                : record.Alert,
        };

    /// <summary>A counter would repeat its values after a restore from a backup, and receivers would discard new alerts.</summary>
    private static string IdOf(AlertKey key, ClusterTime firedAt)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{key.ReceiverId} {firedAt} {key.ProblemId}"));
        return Convert.ToHexStringLower(hash.AsSpan(0, 16));
    }

    private static TimeSpan Longer(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
