namespace Cluster.Model.States;

/// <summary>
/// The lifecycle states of a task, with Swarm's values (moby/swarmkit api/types.proto). The observed state only
/// increases. Managers write the states up to <see cref="Assigned"/>, and <see cref="Orphaned"/>; the agent writes
/// <see cref="Accepted"/> to <see cref="Rejected"/>.
/// </summary>
public enum TaskState
{
    /// <summary>An orchestrator created the task. Its cluster resources are not allocated yet.</summary>
    New = 0,

    /// <summary>The task is allocated and waits for a node.</summary>
    Pending = 64,

    /// <summary>The scheduler chose a node. The choice is final.</summary>
    Assigned = 192,

    /// <summary>The agent stored the task.</summary>
    Accepted = 256,

    /// <summary>The agent is preparing the networks, mounts, image and container.</summary>
    Preparing = 320,

    /// <summary>The task can start, and waits for the desired state Running.</summary>
    Ready = 384,

    Starting = 448,

    Running = 512,

    /// <summary>The container exited on its own with code 0.</summary>
    Complete = 576,

    /// <summary>The task was stopped on request.</summary>
    Shutdown = 640,

    /// <summary>The task terminated with an error.</summary>
    Failed = 704,

    /// <summary>The task could not run on its node.</summary>
    Rejected = 768,

    /// <summary>A desired state only: delete the record once the task has terminated.</summary>
    Remove = 800,

    /// <summary>
    /// The task's node was removed or has been down for too long. No further status updates will arrive.
    /// </summary>
    Orphaned = 832,
}

public static class TaskStates
{
    /// <summary>Whether a task in this observed state will never run (again).</summary>
    public static bool IsTerminal(this TaskState state) => state > TaskState.Running;
}
