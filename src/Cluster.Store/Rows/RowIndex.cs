namespace Cluster.Store.Rows;

/// <summary>
/// A secondary index that finds or counts a table's records by another key. The instance that a kind declares is empty;
/// each state of the table has its own instance at the same position.
/// </summary>
internal abstract class RowIndex
{
    public Table Table { get; private set; }

    /// <summary>The position among the indexes of its table.</summary>
    public int Position { get; private set; }

    public void Place(Table table, int position) => (Table, Position) = (table, position);

    public abstract void Freeze();
}

internal abstract class RowIndex<TRow> : RowIndex where TRow : class
{
    /// <summary>Whether two records with the same index key are an error.</summary>
    public virtual bool IsUnique => false;

    /// <summary>
    /// For a unique index, returns the record that currently has the key that <paramref name="row"/> is about to get.
    /// </summary>
    public virtual TRow? HolderOf(TRow row) => null;

    /// <summary>Removes the old record and adds the new one; either may be null.</summary>
    public abstract void Replace(TRow? before, TRow? after);

    /// <summary>Fills the empty index with records in the order of their keys.</summary>
    public abstract void Load(TRow[] rows);

    public RowIndex<TRow> Copy() => (RowIndex<TRow>)MemberwiseClone();
}
