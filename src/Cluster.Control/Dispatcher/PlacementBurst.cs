namespace Cluster.Control.Dispatcher;

/// <summary>
/// Notices when the leader places or removes thousands of tasks, so that a manager with many sessions can hold their
/// assignments back. A message to an agent costs more than ten tasks in it, and without the wait most would carry one.
/// </summary>
internal sealed class PlacementBurst
{
    /// <summary>With fewer sessions, a message to each for every commit is cheap.</summary>
    private const int LeastSessions = 200;

    /// <summary>So many tasks between two ticks begin a burst. A quarter of that keeps it going.</summary>
    private const int TasksToBegin = 2_000, TasksToGoOn = TasksToBegin / 4;

    /// <summary>
    /// A burst ends after this time with fewer tasks. One quiet tick says nothing: ticks come in bunches on a busy manager,
    /// and the reports that answer an early round slow the leader down, which causes the next one.
    /// </summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(1);

    /// <summary>The wait is a few times as long as it takes to serve all sessions once.</summary>
    private static readonly TimeSpan WaitForEachSession = TimeSpan.FromMilliseconds(3), LongestWait = TimeSpan.FromSeconds(10);

    private int _tasks;
    private TimeSpan _releasedAt, _busyAt;

    /// <summary>Whether agents are not told of changed assignments at the moment.</summary>
    public bool Holds { get; private set; }

    public void Committed(IReadOnlyList<Change> changes, int sessions)
    {
        if (sessions < LeastSessions) return;
        _tasks += changes.Count(PlacesOrStops);
        Holds |= _tasks >= TasksToBegin;
    }

    /// <summary>Returns whether the agents must be told now what was held back. The burst may go on afterwards.</summary>
    public bool Tick(int sessions, TimeSpan now)
    {
        bool held = Holds;
        if (_tasks >= TasksToGoOn) _busyAt = now;
        Holds &= now - _busyAt < Quiet;
        _tasks = 0;
        TimeSpan waited = now - _releasedAt;
        if (Holds && waited < WaitForEachSession * sessions && waited < LongestWait) return false;
        _releasedAt = now;
        return held;
    }

    /// <summary>Whether the change gives a node something to do. The reports of agents do not.</summary>
    private static bool PlacesOrStops(Change change) => change.After is TaskRecord { NodeId.IsNone: false } after
        && (change.Before is not TaskRecord before || before.NodeId != after.NodeId || before.DesiredState != after.DesiredState);
}
