namespace Cluster.Manager.Git;

/// <summary>The latest lines that one attempt has printed, for clients that wait for it. Thread-safe.</summary>
internal sealed class GitSyncOutput(ulong attempt)
{
    private const int MaxLines = 500;
    private const int TailLines = 30;

    private readonly Lock _lock = new();
    private readonly Queue<string> _lines = new();
    private long _count;

    public ulong Attempt => attempt;

    public void Add(string line)
    {
        lock (_lock)
        {
            _lines.Enqueue(line);
            _count++;
            if (_lines.Count > MaxLines)
            {
                _lines.Dequeue();
            }
        }
    }

    /// <summary>Returns the lines from a line number on, as far as they are kept.</summary>
    public V1.GitProgress Read(long fromLine)
    {
        lock (_lock)
        {
            int unread = (int)Math.Clamp(_count - Math.Max(fromLine, 0), 0, _lines.Count);
            return new V1.GitProgress
            {
                Attempt = attempt,
                Lines = { _lines.TakeLast(unread) },
                NextLine = _count,
            };
        }
    }

    public string Tail()
    {
        lock (_lock)
        {
            return string.Join('\n', _lines.TakeLast(TailLines));
        }
    }
}
