namespace Cluster.Control.Dispatcher;

/// <summary>
/// Decides when a manager sends changed assignments to its agents. After each batch it pauses in proportion to the
/// batch's size, but never longer than <see cref="MaxPause"/>. What changes meanwhile forms the next batch. A small
/// cluster thus sends every change at once, and a large one sends many changes in each message, which costs far less.
/// The rule has no exceptions, so no kind of change can overtake or starve another. Owned by the event loop.
/// </summary>
/// <param name="pausePerSession">The pause that each session of a batch adds.</param>
public sealed class AssignmentBatcher(TimeSpan pausePerSession)
{
    /// <summary>A little more than the CPU time of one message, so that sending leaves time for other work.</summary>
    public static readonly TimeSpan DefaultPausePerSession = TimeSpan.FromMicroseconds(250);

    /// <summary>The longest time for which a committed change is held back.</summary>
    public static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private TimeSpan _pausedUntil;

    /// <summary>The nodes of the next batch, including those that other managers serve.</summary>
    internal HashSet<NodeId> Pending { get; } = [];

    /// <summary>Sends the next batch if it is due.</summary>
    /// <param name="findSession">Returns a node's session, or null if this manager does not serve it.</param>
    /// <param name="now">The machine's monotonic time.</param>
    /// <returns>The time at which to call again, or null if nothing is held back.</returns>
    internal TimeSpan? Send(Func<NodeId, AgentSession?> findSession, TimeSpan now)
    {
        if (Pending.Count == 0)
        {
            return null;
        }

        if (now < _pausedUntil)
        {
            return _pausedUntil;
        }

        AgentSession[] batch = [.. Pending.Order().Select(findSession).OfType<AgentSession>()];
        Pending.Clear();
        foreach (AgentSession session in batch)
        {
            session.Stream.ChangeAssignments();
        }

        TimeSpan pause = pausePerSession * batch.Length;
        _pausedUntil = now + (pause < MaxPause ? pause : MaxPause);
        return null;
    }
}
