namespace Cluster.Simulation.Runs;

/// <summary>A seed that once found a bug in the product, and which.</summary>
internal sealed record KeptSeed(ulong Seed, string Found)
{
    public static readonly IReadOnlyList<KeptSeed> All =
    [
        new(
            1,
            "a successor that waited for a task on a drained node lost its own node, and the next one did not wait any more: "
                + "two tasks ran in one slot"),
        new(2, "the scheduler's cache kept an empty entry of a removed node when only failed tasks named it: not what a rebuild gives"),
        new(10, "the same the other way round: a rebuild made the entry, which the cache had dropped"),
        new(1006, "asked for the time before its first leadership, a new cluster's clock began in the year 1 and never caught up"),
        new(
            20012,
            "a node was removed and leadership changed before the control loops had run: the next leader never replaced the node's tasks"),
        new(20014, "a node was promoted again before its demotion was complete: the group cannot take its removed member back, and tried for ever"),
        .. ((ulong[])[1000011, 1000149, 1000173, 1000181, 1000183, 1000198, 1000310, 1000389, 1000437]).Select(
            static seed => new KeptSeed(seed, "a deployment that changed nothing rewrote the stack's declared names")),
        new(
            20261122571,
            "a leader took members for active that it had not heard of: it removed one while another had lost its disk, and had no quorum any more"),
        new(20261122683, "the same, with the member lost in the moment of the election"),
        new(32003801, "a backup of the first change, which had no time yet: the restored cluster's clock began in the year 1"),
        new(
            42000741,
            "a change was made by a version of a history that was lost, and was taken in by the next one, which had come to the same number"),
        new(
            63001664,
            "what an agent said before it had looked at its machine came late, over a manager that was cut off, "
                + "and took the process id from a running task"),
        new(
            70028283,
            "after a restore an agent reported its tasks at once, before the managers had assigned them again: they refused that, "
                + "and it never said it again"),
        new(
            70004960,
            "a pass ended within a slot that was scaled away, whose current task was gone already: "
                + "the next pass kept the slot for what was left of it, and nothing ran there"),
        new(
            70008329,
            "a node knew of a task only that the managers had given it up, and had no words for that: restored managers, who had not, "
                + "waited for ever for its end"),
        new(
            70014313,
            "restored managers gave a task other ports than the node had given it before: the first ones were never given back, "
                + "and who was given them waited for ever"),
        new(70035435, "what a manager of a lost history had said of itself came late, and made a member of the new group that did not exist"),
        new(
            5021,
            "a call that its agent had given up began a session late; the agent's real one was older then and never counted "
                + "again: its node stayed down"),
        new(5059, "a service began to use a config whose stack was being removed: the stack was never gone"),
        new(5008, "an update gave a slot a task again of which only a memory was left: what it remembered beyond the limit was never deleted"),
        new(5559, "what was prepared for a slot failed while the old task was still being stopped, and the next one started beside it"),
        new(9259, "the old task beside a new one that had no place yet ended by itself, and the new one was never allowed to run"),
        new(12168, "the same, with an old task that was given up before it had a node"),
        new(81000236, "the same, with an old task whose node was lost, and that was not to be restarted"),
        new(
            2026121904856,
            "a change that rested on a lost one was handed to consensus all the same, and when that was lost too, the leader waited for it for ever"),
        new(
            2026121908167,
            "a leader that had stood still heard late that what it had proposed before was committed, and refused from that state: another one led"),
        new(
            2026122026950,
            "what a global service had on a node that was lost long ago was not to return any more, and was given up by the next leader only"),
        new(
            20261220126066,
            "the new task of a paused update ended for good, and the old one beside it, which had lost its node and found no place, was never "
                + "allowed to run again"),
        new(20261220300016, "tasks of a job that had no place were told to stop, and nobody saw that there was room for others then"),
        new(20261220400025, "a task of a job that still stopped was counted twice when its slot was taken again, and one less was begun than may be"),
        new(20261220500570, "a service that still waited for another one was changed back, and started without it"),
        new(20261220600579, "a network was removed while a task waited for its next attempt, which then lacked an address"),
        new(2026122030242, "a job with a limit did not begin its next run, as what waited for another try still had its places"),
        new(2026122010378, "a container that was made by an attempt that had failed kept the content of a secret that was exchanged since"),
        new(20261220400233, "a task of a job was lost with its node, and the next one was not begun"),
        new(9006852, "a stack waited for a service of another one that was kept by those that depend on it: that was taken for a fault"),
        new(9010479, "the same, with a service of the stack itself"),
        new(50000003786, "a node told late that a task of a job had succeeded, and its successor was lost with another node: taken for a fault"),
        new(
            50000031436,
            "an old task was not ended for its new one, which fitted in its place only, when the old task of a later slot had just made the room"),
        new(50000037735, "a service whose tasks had been told to go was kept for another one that went back to depending on it, and so its stack"),
        new(50000041601, "an update waited for longer than it should: the template that had said how long its tasks may take to end was gone"),
        new(
            940005205,
            "a network that its stack had no more was kept for ever, when the last task that had it had ended long before its successor was decided"),
        new(
            930002683,
            "each silent node was marked as down by a change of its own, also when it had come back before its turn: on a slow disk all nodes "
                + "went up and down for ever"),
        new(1013, "an update gave a slot a third task while one of its two left a drained node"),
        new(1053, "what was scaled away ended late, and the next task of its slot, which had waited for that, was never allowed to run"),
        new(1054, "the successor of a task that left a drained node was on a drained node, too, and stayed there"),
        new(1049, "a task on a drained node waited on for its successor when the order of its service had been changed to stop-first"),
        new(20261225011, "an update that paused for a late task did not end the task that was pulling an image for it"),
        new(20261225246, "under a limit of replicas per node, a new leader placed a successor that the old one had let wait"),
        new(20261225134, "a new leader claimed a released volume again for the old task, which still ran"),
        new(970000000005, "a waiting run of a job started with a version whose migration had failed"),
        new(990000000170, "an update kept a task that had failed on a drained node, and stopped its successor"),
        new(20261225223, "without task history, an update that continues after failures tried the same slots for ever"),
        new(20261228040, "the check of an update's width waited for a slot whose node no longer met the constraints"),
        new(98097247205, "the check of a rollback refused a network that had been removed and created again under its name"),
        new(1000000000005, "a new leader gave a claim to the older of two tasks that had started side by side"),
        new(1000000000007, "a primary took the request of a failing replica for the receipt of its final snapshot"),
        new(1000000000010, "a task waited for a removed node to return its volume, and named no command"),
        new(1000000000015, "a replicated volume had no identity until its first replica, so a stale copy could be adopted"),
        new(1000000000098, "a rejoin took the claims away from a failover, which then went on for ever"),
        new(1000000000119, "the description of a leaving node was dropped, so a volume that had moved away counted as stale for ever"),
        new(1000000000427, "while a primary had only older data, the replica with the newest data was replaced and deleted"),
        new(1000000000455, "the message of a volume that waited for a node kept that node's former name"),
        new(1000000000489, "a task waited for a requested move from a removed node, and named no command"),
        new(1000000000711, "a primary whose disk was rolled back took a replica that was ahead for one that had its final snapshot"),
        new(1000000001218, "a restored cluster preferred the data that an adoption had given up"),
        new(1000000001234, "a task waited for a volume that had become stale, and kept it from being retired"),
        new(1000000001316, "a manager that was rolled back with its disk started on a volume that had moved to a running node"),
        new(1000000001464, "a volume that had failed to seal was not followed when its machine rejoined under another name"),
        new(1000000001531, "the check took a stale volume for the chosen one when a claim on its node named a newer generation"),
        new(940000000188, "a member's prepared replacement was not cancelled when another member stopped during the drain"),
    ];
}
