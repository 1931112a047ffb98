using Cluster.Model.Members;

namespace Cluster.Agent.Paths;

/// <summary>A task on a peer, with the role that the managers give it.</summary>
internal readonly record struct ListedTask(TaskId Id, MemberRole Role);

/// <summary>
/// Compares the tasks that the managers list on a peer with those that the peer reports as ready or as primaries. The
/// managers' news can overtake a report, so a task is judged only by a report that was made after this node had heard of it
/// in its role.
/// </summary>
internal sealed class PeerTasks
{
    /// <summary>The role of each task, and the tick at which it was first listed in it.</summary>
    private Dictionary<TaskId, (MemberRole Role, long Since)> _listed = [];
    private HashSet<TaskId> _failed = [];
    private HashSet<TaskId> _inOtherRole = [];
    private PathMessage _report;

    /// <summary>The digest for the next probe. With 0, the peer sends a new report.</summary>
    public ulong Digest { get; private set; }

    /// <summary>The largest packet that the peer takes, or 0 before its first report.</summary>
    public int Mtu => _report.FullSize;

    public bool IsListed(TaskId task) => _listed.ContainsKey(task);

    public bool HasFailed(TaskId task) => _failed.Contains(task);

    /// <summary>Whether a standby has become a primary, or the reverse.</summary>
    public bool HasOtherRole(TaskId task) => _inOtherRole.Contains(task);

    public void UseListed(List<ListedTask> tasks, long now)
    {
        if (tasks.Count == _listed.Count && tasks.TrueForAll(IsKnown))
            return;
        _listed = tasks.ToDictionary(
            static task => task.Id,
            task => IsKnown(task) ? _listed[task.Id] : (task.Role, now)
        );
        Compare();
    }

    /// <summary>Returns whether a task is judged otherwise now.</summary>
    public bool UseReport(PathMessage report)
    {
        if (report.Tick < _report.Tick)
            return false;
        (HashSet<TaskId> failed, HashSet<TaskId> inOtherRole) = (_failed, _inOtherRole);
        _report = report;
        Compare();
        return !failed.SetEquals(_failed) || !inOtherRole.SetEquals(_inOtherRole);
    }

    private bool IsKnown(ListedTask task) => _listed.TryGetValue(task.Id, out var known) && known.Role == task.Role;

    private void Compare()
    {
        HashSet<uint> tags = [.. _report.Tasks];
        (_failed, _inOtherRole) = ([], []);
        Digest = _report.Digest;
        foreach ((TaskId task, (MemberRole role, long since)) in _listed)
        {
            if (!tags.Contains(PathMessage.TagOf(task)))
                Note(_failed, task, since);
            if (role == (tags.Contains(PathMessage.PrimaryTagOf(task)) ? MemberRole.Standby : MemberRole.Primary))
                Note(_inOtherRole, task, since);
        }
    }

    private void Note(HashSet<TaskId> findings, TaskId task, long since)
    {
        if (_report.Tick >= since)
            findings.Add(task);
        else
            Digest = 0;
    }
}
