using Cluster.Agent.Networking;
using Cluster.Model.Members;

namespace Cluster.Network.Resets;

/// <summary>Follows the managers' tables, and finds the tasks that no longer count as a primary. Pure.</summary>
internal sealed class Demotions
{
    private readonly Dictionary<TaskId, TaskEndpoint> _due = [];

    /// <summary>Null before the first table: any standby may have been the primary while no daemon ran.</summary>
    private HashSet<TaskId>? _primaries;

    public bool AreDue => _due.Count > 0;

    public void Follow(NetworkTable table)
    {
        HashSet<TaskId> primaries = [];
        foreach (TaskEndpoint task in table.Tasks)
        {
            if (task.Role == MemberRole.Primary)
            {
                primaries.Add(task.Id);
                _due.Remove(task.Id);
            }
            else if (task.Role == MemberRole.Standby && _primaries?.Contains(task.Id) != false)
            {
                _due[task.Id] = task;
            }
        }

        _primaries = table.Networks.IsEmpty ? null : primaries;
    }

    /// <summary>Returns the former primaries. Call it once the table is applied, or clients would reconnect to them.</summary>
    public List<TaskEndpoint> Take()
    {
        List<TaskEndpoint> due = [.. _due.Values];
        _due.Clear();
        return due;
    }
}
