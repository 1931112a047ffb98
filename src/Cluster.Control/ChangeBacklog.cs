namespace Cluster.Control;

/// <summary>Changes that the control loops have not seen yet, in their order. Each sequence is read only when its turn comes.</summary>
internal sealed class ChangeBacklog
{
    private readonly Queue<IEnumerator<Change>> _sequences = new();

    public bool IsEmpty => _sequences.Count == 0;

    public void Add(IEnumerable<Change> changes) => _sequences.Enqueue(changes.GetEnumerator());

    public void Clear() => _sequences.Clear();

    /// <summary>Passes on the oldest changes, but no more than <paramref name="most"/>.</summary>
    public void Take(int most, Action<Change> apply)
    {
        for (int taken = 0; taken < most && _sequences.TryPeek(out IEnumerator<Change>? oldest);)
        {
            if (!oldest.MoveNext())
            {
                _sequences.Dequeue().Dispose();
                continue;
            }

            apply(oldest.Current);
            taken++;
        }
    }
}
