namespace Cluster.Simulation.Invariants;

/// <summary>What must hold, by the name under which a run reports that it did not.</summary>
internal enum Breach
{
    /// <summary>A task's observed or desired state went back, or it ended twice.</summary>
    StateWentBack,

    /// <summary>A task's node, slot, service or template changed.</summary>
    TaskMoved,

    /// <summary>Two tasks live in one slot.</summary>
    SlotTwice,

    /// <summary>A job did again what had succeeded, or ran more tasks at a time or more retries than it may.</summary>
    JobTwice,

    /// <summary>A service started before one that it depends on.</summary>
    StartedTooSoon,

    /// <summary>New code started before its migration had succeeded.</summary>
    StartedUnmigrated,

    /// <summary>An update stopped more running tasks at once than its policy allows.</summary>
    UpdateTooWide,

    /// <summary>A trial stopped an old task, gave traffic to tasks that do not run, or blamed good ones.</summary>
    TrialBroken,

    /// <summary>The scaler left the range, flapped, or removed tasks that the load needed.</summary>
    ScaledWrongly,

    /// <summary>A task got a node without its data, although the node that has it is known.</summary>
    DataLeft,

    /// <summary>Tasks on two nodes wrote to two copies of one volume.</summary>
    TwoWriters,

    /// <summary>A volume went on without some of its writes, and no failover has said so.</summary>
    WritesLost,

    /// <summary>A task started with a new or different volume in place of its data, and no command has allowed that.</summary>
    StartedEmpty,

    /// <summary>A task started with an older copy of its data, without a command or a reported failover.</summary>
    StartedSuperseded,

    /// <summary>The last copy of a service's data was deleted, and no user has asked for that.</summary>
    LastDataDeleted,

    /// <summary>A failover chose an older copy although a node that was up had a newer one.</summary>
    OlderCopy,

    /// <summary>A node that came back after a failover did not keep the writes that were left behind.</summary>
    LossNotKept,

    /// <summary>A move replaced another volume of the same name.</summary>
    VolumeOverwritten,

    /// <summary>A port of a node is held by two tasks, by one that has ended, or by one without a claim.</summary>
    PortTwice,

    /// <summary>An address, or a port of all nodes, belongs to one that has ended or does not use it, or is used by one whose it is not.</summary>
    AddressTwice,

    /// <summary>A member's task got another address than its slot had, or another task or service got that one.</summary>
    AddressNotKept,

    /// <summary>An update, a drain or a move stopped a member although too many were unavailable.</summary>
    TooManyUnavailable,

    /// <summary>A network, a secret or a config was removed while somebody used it.</summary>
    UsedRemoved,

    /// <summary>A stack was deployed or removed in part, or written although it was as its file has it.</summary>
    StackInPart,

    /// <summary>A release has succeeded, although one of its targets did not run.</summary>
    SucceededUnrun,

    /// <summary>The verdict on a release has changed.</summary>
    VerdictChanged,

    /// <summary>A stack stays locked or stopped without a live operation or a reported failure.</summary>
    StackLeftHeld,

    /// <summary>A node's disk has what is in a secret or config.</summary>
    SecretStored,

    /// <summary>A manager gives a node a secret or config that no task there uses.</summary>
    SecretAstray,

    /// <summary>Reservations exceed what a node has.</summary>
    Overcommitted,

    /// <summary>What was acknowledged is not in the history, or not as it was asked for, or a retry had another answer or effect.</summary>
    AcknowledgedLost,

    /// <summary>There is no order of what clients asked of an object that explains the answers.</summary>
    NotLinearizable,

    /// <summary>A manager told an agent less than it knew already.</summary>
    ServedBehind,

    /// <summary>A change of a node's assignments, such as an endpoint, did not reach the node within the bound of the batching rule.</summary>
    DeliveredLate,

    /// <summary>Two managers have different states at one version, or a version follows another one than before.</summary>
    ReplicasDiffer,

    /// <summary>The control loops write although nothing changed, or new ones find work that the old ones missed.</summary>
    IdleLoopsWrite,

    /// <summary>The loops' caches are not what a rebuild gives.</summary>
    CachesDiffer,

    /// <summary>A process was started twice for one task, other than by a counted restart that its policy allows.</summary>
    ContainerTwice,

    /// <summary>An agent ended a container that the managers want.</summary>
    WantedRemoved,

    /// <summary>A task of a silent node was given up too early, or serves although it must not.</summary>
    StandInBroken,

    /// <summary>A task has lost its place to one of equal or lower priority.</summary>
    PlaceLost,

    /// <summary>A node without a leader has left a crashed container alone.</summary>
    NotRestarted,

    /// <summary>A row refers to one that is not there, or changed in a way that nobody asked for.</summary>
    RowsInconsistent,

    /// <summary>After the calm something was not as it should be.</summary>
    NotConverged,

    /// <summary>Consensus broke one of its own promises.</summary>
    Consensus,

    /// <summary>The product itself found a bug, or threw.</summary>
    Product,
}
