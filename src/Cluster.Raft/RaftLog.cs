namespace Cluster.Raft;

/// <summary>
/// The in-memory log, from the compaction point to the end. The host's snapshots bound its size; see
/// <see cref="RaftOptions.TrailingEntries"/>.
/// </summary>
internal sealed class RaftLog
{
    private readonly List<LogEntry> _entries;

    /// <param name="begin">The position before the first entry that is kept; its term is known.</param>
    /// <param name="entries">The consecutive entries after <paramref name="begin"/>.</param>
    public RaftLog(LogPosition begin, IReadOnlyList<LogEntry> entries)
    {
        Begin = begin;
        _entries = new List<LogEntry>(entries.Count);
        foreach (var entry in entries) Append(entry);
    }

    public LogPosition Begin { get; private set; }

    public LogPosition Last => _entries.Count == 0 ? Begin : _entries[^1].Position;

    public ulong LastIndex => Begin.Index + (ulong)_entries.Count;

    /// <summary>The sum of <see cref="LogEntry.Size"/> over all entries.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns null for an entry that was compacted or does not exist yet.</summary>
    public ulong? TermAt(ulong index)
    {
        if (index == Begin.Index) return Begin.Term;
        return index > Begin.Index && index <= LastIndex ? this[index].Term : null;
    }

    public bool Holds(LogPosition position) => TermAt(position.Index) == position.Term;

    public LogEntry this[ulong index] => _entries[(int)(index - Begin.Index - 1)];

    public void Append(LogEntry entry)
    {
        var last = Last;
        Invariant.Check(entry.Index == last.Index + 1);
        Invariant.Check(entry.Term >= last.Term);
        _entries.Add(entry);
        Bytes += entry.Size;
    }

    public void TruncateFrom(ulong index)
    {
        Invariant.Check(index > Begin.Index && index <= LastIndex);
        var keep = (int)(index - Begin.Index - 1);
        Remove(keep, _entries.Count - keep);
    }

    /// <summary>
    /// Returns the entries from <paramref name="first"/> to <paramref name="last"/> inclusive, up to a size limit, but
    /// at least one.
    /// </summary>
    public IReadOnlyList<LogEntry> Slice(ulong first, ulong last, long maxBytes)
    {
        last = Math.Min(last, LastIndex);
        if (first > last) return [];
        Invariant.Check(first > Begin.Index);
        var start = (int)(first - Begin.Index - 1);
        var end = (int)(last - Begin.Index - 1);
        var count = 0;
        for (long bytes = 0; start + count <= end; count++)
        {
            bytes += _entries[start + count].Size;
            if (bytes > maxBytes && count > 0) break;
        }

        return _entries.GetRange(start, count);
    }

    /// <summary>
    /// Returns the last position at which a peer's log could match this one: the last index at or before
    /// <paramref name="hint"/>, the peer's own last possible match, whose term is not later.
    /// </summary>
    public LogPosition LastPossibleMatch(LogPosition hint)
    {
        var index = Math.Min(hint.Index, LastIndex);
        for (; index > Begin.Index; index--)
        {
            var term = this[index].Term;
            if (term <= hint.Term) return new LogPosition(index, term);
        }

        return index == Begin.Index ? Begin : new LogPosition(index, 0);
    }

    /// <summary>
    /// Drops the entries up to <paramref name="through"/>, whose position is kept as <see cref="Begin"/>.
    /// </summary>
    public void Compact(ulong through)
    {
        if (through <= Begin.Index) return;
        Invariant.Check(through <= LastIndex);
        var position = this[through].Position;
        Remove(0, (int)(through - Begin.Index));
        Begin = position;
    }

    public void Reset(LogPosition begin)
    {
        Remove(0, _entries.Count);
        Begin = begin;
    }

    /// <summary>
    /// Returns the last index to compact so that at most the given entries and bytes remain before
    /// <paramref name="snapshot"/>.
    /// </summary>
    public ulong CompactionPoint(ulong snapshot, int trailingEntries, long trailingBytes)
    {
        var index = Math.Min(snapshot, LastIndex);
        long bytes = 0;
        for (var kept = 0; index > Begin.Index && kept < trailingEntries; kept++, index--)
        {
            bytes += this[index].Size;
            if (bytes > trailingBytes) break;
        }

        return index;
    }

    private void Remove(int start, int count)
    {
        for (var i = start; i < start + count; i++) Bytes -= _entries[i].Size;
        _entries.RemoveRange(start, count);
    }
}
