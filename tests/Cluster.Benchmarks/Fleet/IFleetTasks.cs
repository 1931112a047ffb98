using Cluster.Api.V1;

namespace Cluster.Benchmarks.Fleet;

/// <summary>Stands in for the containers of all agents of a fleet. Called on many threads, on one per agent.</summary>
internal interface IFleetTasks
{
    /// <summary>Handles a new or changed item of an agent's assignments.</summary>
    /// <param name="isKnown">Whether the agent held an earlier version of the item.</param>
    void Take(FleetAgent agent, AssignmentItem item, bool isKnown);
}

/// <summary>Reports each task as running as soon as it is assigned, and never stops one.</summary>
internal sealed class InstantTasks : IFleetTasks
{
    public void Take(FleetAgent agent, AssignmentItem item, bool isKnown)
    {
        if (!isKnown && item.Kind == AssignmentKind.Task)
        {
            agent.Report(item.Id, TaskState.Running);
        }
    }
}
