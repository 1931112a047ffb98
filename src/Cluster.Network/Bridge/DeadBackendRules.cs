namespace Cluster.Network.Bridge;

/// <summary>
/// Suppresses TCP resets from a task whose program has died. Until all nodes learn of the death, the kernel would
/// refuse connections to the task's port. So a port that accepted a connection in the last 30 seconds refuses none: the
/// client retransmits after a second, as every TCP does, and by then reaches another task. A port that is closed on
/// purpose refuses connections after that time, and a port that never listened refuses them at once. Part of the rules
/// of a task's veth pair. Pure.
/// </summary>
internal static class DeadBackendRules
{
    /// <summary>
    /// Matches a reset that refuses a connection, which has sequence number 0. A reset of an established connection
    /// continues its sequence numbers, and passes (RFC 9293, 3.5.2).
    /// </summary>
    public const string Refusal = "tcp flags & (rst | ack) == (rst | ack) tcp sequence 0";

    /// <summary>The size exceeds what a normal program needs, and limits one that makes up ports.</summary>
    public const string SetOfPorts = "inet_service; flags dynamic,timeout; timeout 30s; size 1024";

    /// <summary>Returns the jump for packets from the task.</summary>
    /// <param name="answers">The chain that holds the rules.</param>
    public static string Jump(string answers) => $"tcp flags syn,rst jump {answers}";

    /// <param name="ports">A <see cref="SetOfPorts"/> set, which the packets fill with the task's listening
    /// ports.</param>
    public static string[] Rules(string ports) =>
    [
        $"tcp flags & (syn | ack) == (syn | ack) update @{ports} {{ tcp sport }}",
        $"{Refusal} tcp sport @{ports} drop",
    ];
}
