using Cluster.Agent.Networking;
using Cluster.Model.Members;

namespace Cluster.Network.Resets;

/// <summary>Follows the tables that a node applies, and finds the members that their service no longer leads to. Pure.</summary>
internal sealed class Demotions
{
    private readonly Dictionary<TaskId, TaskEndpoint> _due = [];

    /// <summary>Null before the first table: any standby may have been the primary while no daemon ran.</summary>
    private HashSet<TaskId>? _served;

    public bool AreDue => _due.Count > 0;

    public void Follow(NetworkTable table)
    {
        HashSet<TaskId> served = [];
        foreach (TaskEndpoint task in table.Tasks)
        {
            if (task.Role is MemberRole.Primary or MemberRole.Peer)
            {
                served.Add(task.Id);
                _due.Remove(task.Id);
            }
            else if (task.Role == MemberRole.Standby && _served?.Contains(task.Id) != false)
            {
                _due[task.Id] = task;
            }
        }

        _served = table.Networks.IsEmpty ? null : served;
    }

    /// <summary>Returns those members. Call it once the table is applied, or clients would reconnect to them.</summary>
    public List<TaskEndpoint> Take()
    {
        List<TaskEndpoint> due = [.. _due.Values];
        _due.Clear();
        return due;
    }
}
