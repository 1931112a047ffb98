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

    /// <summary>
    /// The first round comes after this wait. Later ones wait longer: a round and its reports take about that time, and would
    /// leave the leader none to place the other tasks.
    /// </summary>
    private static readonly TimeSpan WaitForEachSession = TimeSpan.FromMilliseconds(3), LongestFirstWait = TimeSpan.FromSeconds(10);

    /// <summary>After the first round, both the wait and the quiet time are so many times as long.</summary>
    private const int LaterWaitFactor = 3;

    /// <summary>The first round does not wait once a service with so many tasks for each session has its last one.</summary>
    private const int TasksOfRound = 10;

    /// <summary>Between two ticks, so many tasks may pass a burst: replacements, restarts and those of small services.</summary>
    private const int MostPassing = LeastLarge;

    /// <summary>The replicas of a large service.</summary>
    private const int LeastLarge = 200;

    private int _tasks, _passed;
    private bool _hadRound, _isWorthRound;
    private TimeSpan _releasedAt, _busyAt;

    /// <summary>Whether agents are not told of changed assignments at the moment.</summary>
    public bool Holds { get; private set; }

    /// <summary>Whether the first round need not wait for the next tick.</summary>
    public bool IsFirstRoundDue => _isWorthRound && !_hadRound;

    /// <summary>The nodes that must be told nevertheless. The caller clears it.</summary>
    public List<NodeId> Passing { get; } = [];

    public void Committed(StoreView view, IReadOnlyList<Change> changes, int sessions)
    {
        if (sessions < LeastSessions) return;
        HashSet<SlotKey> replaced = [];
        foreach (Change change in changes)
            if (change.After is TaskRecord { DesiredState: TaskState.Shutdown } former) replaced.Add(WorkQueue.SlotOf(former));
        foreach (Change change in changes)
        {
            if (!PlacesOrStops(change) || change.After is not TaskRecord task) continue;
            _tasks++;
            _isWorthRound |= task.Slot >= TasksOfRound * sessions && view.GetService(task.ServiceId)?.Spec.Replicas == task.Slot;
            if (_passed == MostPassing || !(replaced.Contains(WorkQueue.SlotOf(task)) || MayPass(view, task))) continue;
            _passed++;
            Passing.Add(task.NodeId);
        }

        Holds |= _tasks >= TasksToBegin;
    }

    /// <summary>Returns whether the agents must be told now what was held back. The burst may go on afterwards.</summary>
    public bool Tick(int sessions, TimeSpan now)
    {
        bool held = Holds;
        if (_tasks >= TasksToGoOn) _busyAt = now;
        int patience = _hadRound ? LaterWaitFactor : 1;
        Holds &= now - _busyAt < Quiet * patience;
        (_tasks, _passed) = (0, 0);
        TimeSpan waited = (now - _releasedAt) / patience;
        bool isDue = waited >= WaitForEachSession * sessions || waited >= LongestFirstWait || IsFirstRoundDue;
        if (Holds && !isDue) return false;
        (_releasedAt, _hadRound, _isWorthRound) = (now, Holds, false);
        return held;
    }

    /// <summary>Restarts and the tasks of small services do not wait for those of large ones.</summary>
    private static bool MayPass(StoreView view, TaskRecord task) => !task.StartAfter.IsNone
        || (task.SlotNode.IsNone && task.Slot < LeastLarge && view.GetService(task.ServiceId) is { Spec.Replicas: < LeastLarge });

    /// <summary>Whether the change gives a node something to do. The reports of agents do not.</summary>
    private static bool PlacesOrStops(Change change) => change.After is TaskRecord { NodeId.IsNone: false } after
        && (change.Before is not TaskRecord before || before.NodeId != after.NodeId || before.DesiredState != after.DesiredState);
}
