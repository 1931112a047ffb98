namespace Cluster.Store.Rows;

/// <summary>
/// A record kind as declared in <c>Kinds/</c>, with everything that tables, transactions, entries, snapshots and the
/// change order need to know about it. Cluster.Api declares the encoding of its records and keys
/// (<see cref="Api.Codec.RowCodec"/>).
/// </summary>
internal abstract class RowKind(Table table, Type rowType, Type keyType)
{
    public Table Table => table;

    public Type RowType => rowType;

    /// <summary>The key type, which is unique to this kind, so that a key alone identifies its table.</summary>
    public Type KeyType => keyType;

    /// <summary>Whether records hold values that no other record may hold at the same time.</summary>
    public abstract bool IsExclusive { get; }

    public abstract object KeyOf(object row);

    /// <summary>Ordered by key.</summary>
    public abstract int Compare(object row, object other);

    public abstract void Put(WorkingTransaction transaction, object row);

    public abstract bool Delete(WorkingTransaction transaction, object row);

    /// <summary>Creates the empty table.</summary>
    public abstract TableRows NoRows();

    public abstract TableChanges NoChanges();
}

internal sealed class RowKind<TKey, TRow>(Table table, Func<TRow, TKey> keyOf) : RowKind(table, typeof(TRow), typeof(TKey))
    where TKey : struct, IComparable<TKey>
    where TRow : class, IEquatable<TRow>
{
    private readonly RowIndex<TRow>[] _indexes = [];
    private readonly bool _hasUniqueIndex;

    /// <summary>
    /// Accesses the version and timestamps that the store sets on each record. Null if the records have none.
    /// </summary>
    public MetaField<TRow>? Meta { get; init; }

    /// <summary>Sets further versions on a changed record with metadata. Gets the new record, then the former one.</summary>
    public Func<WorkingTransaction, TRow, TRow, TRow>? Stamp { get; init; }

    /// <summary>
    /// Returns the owner, for kinds whose records are allocations. An allocation must be released (deleted) before
    /// another owner gets it.
    /// </summary>
    public Func<TRow, UInt128>? OwnerOf { get; init; }

    public RowIndex<TRow>[] Indexes
    {
        get => _indexes;
        init
        {
            _indexes = value;
            _hasUniqueIndex = value.Any(static index => index.IsUnique);
            for (int i = 0; i < value.Length; i++) value[i].Place(Table, i);
        }
    }

    public override bool IsExclusive => _hasUniqueIndex || OwnerOf is not null;

    public TKey KeyOf(TRow row) => keyOf(row);

    public override object KeyOf(object row) => keyOf((TRow)row);

    public override int Compare(object row, object other) => keyOf((TRow)row).CompareTo(keyOf((TRow)other));

    public override void Put(WorkingTransaction transaction, object row) => transaction.Put(this, (TRow)row);

    public override bool Delete(WorkingTransaction transaction, object row) => transaction.Delete(this, keyOf((TRow)row));

    public override TableRows NoRows() => new TableRows<TKey, TRow>(this);

    public override TableChanges NoChanges() => new TableChanges<TKey, TRow>(Table);
}

/// <summary>Accessors that get and change a record's metadata.</summary>
internal sealed record MetaField<TRow>(Func<TRow, ObjectMeta> Of, Func<TRow, ObjectMeta, TRow> Change)
{
    /// <summary>
    /// Returns the same instance if it already has this metadata, as when it is written twice in one transaction.
    /// </summary>
    public TRow With(TRow row, ObjectMeta meta) => Of(row) == meta ? row : Change(row, meta);
}
