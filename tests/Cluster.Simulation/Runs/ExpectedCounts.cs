namespace Cluster.Simulation.Runs;

/// <summary>What the fresh seeds of a day must have seen beside every kind of fault, else they test less than they claim.</summary>
internal static class ExpectedCounts
{
    public static readonly IReadOnlyList<string> All =
    [
        "fault: crash with unsynced writes", "fault: unsynced writes lost", "fault: unsynced writes torn", "fault: unsynced writes kept",
        "transition: created to Pending", "transition: created to Assigned",
        "transition: Pending to Assigned", "transition: Pending to deleted", "transition: created to New", "transition: New to Pending",
        "transition: Assigned to Accepted", "transition: Assigned to Preparing", "transition: Assigned to Orphaned",
        "transition: Assigned to deleted", "transition: Accepted to Preparing", "transition: Preparing to Ready", "transition: Preparing to Starting",
        "transition: Preparing to Running", "transition: Preparing to Rejected", "transition: Preparing to Shutdown", "transition: Ready to Starting",
        "transition: Ready to Running", "transition: Ready to Shutdown", "transition: Starting to Running", "transition: Starting to Failed",
        "transition: Starting to Shutdown", "transition: Running to Complete", "transition: Running to Failed", "transition: Running to Shutdown",
        "transition: Running to Orphaned", "transition: Complete to deleted", "transition: Failed to deleted", "transition: Shutdown to deleted",
        "transition: Rejected to deleted", "transition: Orphaned to deleted", "desired: Ready to Running", "desired: Ready to Shutdown",
        "desired: Running to Shutdown", "desired: Running to Remove", "desired: Shutdown to Remove", "node: created to Unknown",
        "node: Unknown to Ready", "node: Ready to Down", "node: Down to Ready", "node: Ready to deleted", "node: Down to deleted",
        "operation: cluster.init", "operation: cluster.update", "operation: node.join", "operation: node.update", "operation: node.remove",
        "operation: manager.announce", "operation: service.create", "operation: service.update", "operation: service.rollback",
        "operation: service.remove", "operation: network.create", "operation: network.remove", "operation: secret.create", "operation: secret.remove",
        "operation: config.create", "operation: config.remove", "operation: secret.update", "operation: config.update", "file: replaced",
        "agent: Refresh", "refused: network.remove FailedPrecondition",
        "refused: secret.remove FailedPrecondition", "refused: service.create FailedPrecondition", "refused: service.create NotFound",
        "operation: stack.deploy", "operation: stack.remove", "operation: stack.rollback", "refused: stack.deploy FailedPrecondition",
        "refused: stack.deploy NotFound",
        "unchanged: stack.deploy", "stack: gone", "update: Updating to Completed", "update: Updating to Paused", "update: Paused to Updating",
        "update: Updating to RollbackStarted", "update: RollbackStarted to RollbackCompleted", "update: RollbackStarted to RollbackPaused",
        "global: task for a node", "global: slot given up", "update: checked for its width", "update: both tasks of a slot",
        "priority: task preempted", "priority: task placed beside a kept place",
        "job: run", "job: run Completed", "job: run Cancelled", "job: run Skipped", "job: task within the limit",
        "client: asked again", "client: first answer again", "client: answer lost",
        "client: NotLeader", "client: Unknown", "client: Refused", "session: expired", "session: given up by agent", "leader: liveness",
        "leader: clocks", "session: resumed", "session: begun with everything", "session: begun with an inventory", "session: Behind",
        "session: on the leader", "session: on a follower", "session: moved", "session: another heartbeat period", "session: ended without a leader",
        "session: unknown to a manager that lags", "restore: all that was committed", "restore: what one manager had", "restore: from a backup",
        "restore: an old manager came back", "members: AddLearner", "members: AddVoter", "members: Remove", "members: Release",
        "members: TransferLeadership", "store: proposal dropped", "store: entry skipped", "raft: removed member ignored", "raft: sync failed",
        "raft: snapshot saved", "raft: snapshot sent", "store: snapshot read", "raft: leadership lost", "network: message lost",
        "network: message twice", "agent: temporary fault", "agent: fatal fault", "agent: cancelled", "agent: was removed from the cluster: leaves",
        "agent: has left the cluster", "news: None", "news: Leaving", "news: Left", "read: answered", "read: not confirmed", "read: on a follower",
        "volume: task with its data",
        "volume: given up", "volume: forgotten with its service and node", "check: caches", "check: holdings", "check: idle loops",
        "check: histories of objects", "check: delivery in time",
        "agent: restart without a leader", "silent node: task keeps serving", "silent node: task is taken back", "silent node: task is replaced",
        "silent node: eviction is slowed", "member: address is kept", "member: stopped within the limit",
    ];

    /// <summary>The same for the seeds with volumes.</summary>
    public static readonly IReadOnlyList<string> OfVolumes =
    [
        "volume: moved", "volume: move-failed", "volume: Returning", "volume: Preparing", "volume: blocked",
            "volume: failover",
        "volume: lost writes kept", "volume: lease ends", "volume: watchdog kills", "volume: final sync", "volume: failover without loss",
        "volume: promises outlast the lease", "volume: a group fails over to one round",
        "volume: superseded", "volume: adopted", "restore: from a backup", "data: restore takes back a move or failover",
        "data: confirmed in place", "data: found elsewhere after a restore", "data: awaited node is removed",
        "data: a disk is lost", "data: a disk is rolled back", "data: rejoins with its volumes under its name",
        "data: rejoins with its volumes under a new name", "data: prune keeps an unused volume",
        "data: release is requested", "operation: volume.adopt", "data: task starts on promised data",
        "data: an explanation is followed after the faults",
    ];
}
