namespace Cluster.Agent.Paths;

/// <summary>
/// Compares the tasks that the managers list on a peer with those that the peer reports as ready. The managers' news
/// can overtake a report, so a task is judged only by a report that was made after this node had heard of it.
/// </summary>
internal sealed class PeerTasks
{
    /// <summary>The tick at which each task was first listed.</summary>
    private Dictionary<TaskId, long> _listed = [];
    private HashSet<TaskId> _failed = [];
    private PathMessage _report;

    /// <summary>The digest for the next probe. With 0, the peer sends a new report.</summary>
    public ulong Digest { get; private set; }

    /// <summary>The largest packet that the peer takes, or 0 before its first report.</summary>
    public int Mtu => _report.FullSize;

    public bool IsListed(TaskId task) => _listed.ContainsKey(task);

    public bool HasFailed(TaskId task) => _failed.Contains(task);

    public void UseListed(List<TaskId> tasks, long now)
    {
        if (tasks.Count == _listed.Count && tasks.TrueForAll(_listed.ContainsKey))
            return;
        _listed = tasks.ToDictionary(static task => task, task => _listed.GetValueOrDefault(task, now));
        Compare();
    }

    /// <summary>Returns whether other tasks count as failed now.</summary>
    public bool UseReport(PathMessage report)
    {
        if (report.Tick < _report.Tick)
            return false;
        HashSet<TaskId> before = _failed;
        _report = report;
        Compare();
        return !before.SetEquals(_failed);
    }

    private void Compare()
    {
        HashSet<uint> ready = [.. _report.Tasks];
        _failed = [];
        Digest = _report.Digest;
        foreach ((TaskId task, long since) in _listed)
        {
            if (ready.Contains(PathMessage.TagOf(task)))
                continue;
            if (_report.Tick >= since)
                _failed.Add(task);
            else
                Digest = 0;
        }
    }
}
