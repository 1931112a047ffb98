using Cluster.Model.Audit;

namespace Cluster.Control.Audit;

/// <summary>
/// Writes the audit trail. Each new entry removes those that are too old or too many, so an idle cluster writes nothing.
/// Below <see cref="FeatureLevels.Third"/>, nothing is stored.
/// </summary>
public static class AuditCommands
{
    /// <summary>More than one for each new entry, so that a backlog ends, but few, so that log entries stay small.</summary>
    private const int MaxRemovals = 8;

    public static bool IsKept(StoreView view) => view.Cluster is { FeatureLevel: >= FeatureLevels.Third };

    /// <summary>Replaces the id in <c>local:ID</c> or <c>node:ID</c> with the node's name, which outlives the node.</summary>
    public static string NameOf(StoreView view, string actor)
    {
        if (
            actor.Split(':', 2) is not [("local" or "node") and var kind, var text]
            || !NodeId.TryParse(text, out NodeId id)
        )
        {
            return actor;
        }

        string? name = view.GetNode(id)?.Spec.Name
            ?? view.RemovedNodes.FirstOrDefault(node => node.Key.NodeId == id)?.Name;
        return string.IsNullOrEmpty(name) ? actor : $"{kind}:{name}";
    }

    /// <summary>Returns an entry for what this transaction does. A transaction has at most one.</summary>
    public static AuditEntry EntryOf(WorkingTransaction transaction, AuditKind kind, string action, string target) =>
        new()
        {
            Id = IdOf(transaction),
            At = transaction.Now,
            LastAt = transaction.Now,
            Kind = kind,
            Actor = transaction.Actor,
            Action = action,
            Target = target,
        };

    /// <summary>Stores the entries that a manager has collected.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="entries">Dated by the manager's clock.</param>
    /// <param name="sentAt">That clock's time when it sent them, so that a wrong clock does not matter.</param>
    public static void AppendObserved(
        WorkingTransaction transaction,
        IEnumerable<AuditEntry> entries,
        ClusterTime sentAt
    )
    {
        foreach (AuditEntry entry in entries)
        {
            Append(transaction, entry with { At = Convert(entry.At), LastAt = Convert(entry.LastAt) });
        }

        ClusterTime Convert(ClusterTime time)
        {
            long age = Math.Clamp((sentAt - time).Ticks, 0, Math.Min(AuditEntry.MaxAge.Ticks, transaction.Now.Ticks));
            return new ClusterTime(transaction.Now.Ticks - age);
        }
    }

    /// <summary>Stores an entry, or merges it into the one with the same id.</summary>
    public static void Append(WorkingTransaction transaction, AuditEntry entry)
    {
        if (!IsKept(transaction))
        {
            return;
        }

        if (transaction.GetAuditEntry(entry.Id) is { } first)
        {
            transaction.Put(first.Merge(entry));
            return;
        }

        entry = AuditText.Clean(entry with { Actor = NameOf(transaction, entry.Actor) });
        MakeRoom(transaction, entry.Quota);
        transaction.Put(entry);
    }

    public static bool IsTooOld(AuditEntry entry, ClusterTime now) => now - entry.At > AuditEntry.MaxAge;

    internal static AuditEntryId IdOf(WorkingTransaction transaction) =>
        new(new UInt128(transaction.Incarnation, transaction.NextVersion));

    private static void MakeRoom(WorkingTransaction transaction, AuditQuota quota)
    {
        foreach (AuditEntry oldest in transaction.AuditEntries.Take(MaxRemovals))
        {
            if (!IsTooOld(oldest, transaction.Now))
            {
                break;
            }

            transaction.Delete(oldest);
        }

        int excess = transaction.CountAuditEntries(quota) + 1 - AuditEntry.LimitOf(quota);
        if (excess <= 0)
        {
            return;
        }

        foreach (AuditEntry oldest in transaction.AuditEntriesOf(quota).Take(excess))
        {
            transaction.Delete(oldest);
        }
    }
}
