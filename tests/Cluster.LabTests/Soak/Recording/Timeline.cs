namespace Cluster.LabTests.Soak.Recording;

/// <summary>The entries of a run, in order. Any thread may add to it.</summary>
/// <param name="print">Gets each line of <see cref="TimelineText"/> at once.</param>
internal sealed class Timeline(Action<string> print)
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private readonly TimelineText _text = new();

    public static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    public IReadOnlyList<Entry> Entries
    {
        get
        {
            lock (_lock)
                return [.. _entries.OrderBy(static entry => entry.At)];
        }
    }

    /// <summary>When the stack last acknowledged a write, as far as its client's record was copied.</summary>
    public DateTimeOffset? LastWriteOf(string stack)
    {
        lock (_lock)
            return _entries.FindLast(entry => entry is Write write && write.Stack == stack)?.At;
    }

    /// <summary>An entry without a time happens now.</summary>
    public void Add(Entry entry)
    {
        lock (_lock)
        {
            _entries.Add(entry.At == default ? entry with { At = Now } : entry);
            if (_text.LineOf(_entries[^1]) is { } line)
                print(line);
        }
    }
}
