using Cluster.Store.Kinds;
using Cluster.Store.Rows;

namespace Cluster.Store.Replication;

/// <summary>Applies an entry's puts and deletes to the tables.</summary>
internal static class EntryRows
{
    /// <summary>
    /// Net changes are unordered, and a name or port may move from one record to another within them. So all records
    /// with unique values are removed before any record is put.
    /// </summary>
    public static List<Change> Apply(ref PerTable<TableRows> tables, IReadOnlyList<object> puts, IReadOnlyList<object> deletes)
    {
        List<Change> changes = new(puts.Count + deletes.Count);
        foreach (object key in deletes)
        {
            Table table = Schema.OfKey(key).Table;
            object? before = tables.Writable(table).Delete(key);
            Invariant.Check(before is not null, $"a committed entry deletes a row that is not there: {key}");
            changes.Add(new(table, before, null));
        }

        object?[] befores = new object?[puts.Count];
        for (int i = 0; i < befores.Length; i++)
        {
            RowKind kind = Schema.OfRow(puts[i]);
            if (kind.IsExclusive) befores[i] = tables.Writable(kind.Table).Delete(kind.KeyOf(puts[i]));
        }

        for (int i = 0; i < befores.Length; i++)
        {
            Table table = Schema.OfRow(puts[i]).Table;
            object? before = tables.Writable(table).Put(puts[i]) ?? befores[i];
            changes.Add(new(table, before, puts[i]));
        }

        return changes;
    }
}
