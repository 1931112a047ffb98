namespace Cluster.Model.States;

public enum NodeRole { Worker, Manager }

/// <summary>Whether the scheduler may use the node. <see cref="Drain"/> also moves its tasks away.</summary>
public enum NodeAvailability { Active, Pause, Drain }

/// <summary>
/// A node's state as the managers see it. <see cref="Unknown"/> means that the node has not reported since the last
/// leader change.
/// </summary>
public enum NodeState { Unknown, Down, Ready, Disconnected }

/// <summary>The progress of a node that is leaving its cluster.</summary>
public enum LeaveState
{
    /// <summary>The node is not leaving.</summary>
    None,

    /// <summary>The node's tasks are to be moved to other nodes.</summary>
    Leaving,

    /// <summary>
    /// The node runs nothing for the cluster any more. The manager ends the session once this is committed.
    /// </summary>
    Left,
}
