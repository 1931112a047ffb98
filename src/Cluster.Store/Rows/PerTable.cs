using System.Numerics;

namespace Cluster.Store.Rows;

/// <summary>The data of one table in a state or a transaction. Copies share it until one of them writes.</summary>
internal abstract class TablePart
{
    /// <summary>Makes this part immutable, so that a writer must copy it.</summary>
    public abstract void Freeze();

    public abstract TablePart Copy();
}

/// <summary>
/// Holds one part for each table, in the order of <see cref="Table"/>. <see cref="Freeze"/> returns a copy that is
/// isolated from this one in both directions, at a cost proportional to the writes since the last freeze. Copy it only
/// that way, never by assignment.
/// </summary>
internal struct PerTable<TPart>(TPart[] parts) where TPart : TablePart
{
    private TPart[] _parts = parts;

    // One bit for each part that this copy owns and may write in place. While no bit is set, the array is shared too.
    private ulong _own;

    public readonly TPart this[Table table] => _parts[(int)table];

    public readonly ReadOnlySpan<TPart> All => _parts;

    /// <summary>Returns the table's part for writing.</summary>
    public TPart Writable(Table table)
    {
        int at = (int)table;
        if ((_own & (1ul << at)) != 0) return _parts[at];
        if (_own == 0) _parts = [.. _parts];
        _own |= 1ul << at;
        return _parts[at] = (TPart)_parts[at].Copy();
    }

    public PerTable<TPart> Freeze()
    {
        if (_own == 0) return this;
        for (ulong own = _own; own != 0; own &= own - 1) _parts[BitOperations.TrailingZeroCount(own)].Freeze();
        _own = 0;
        return this;
    }
}
