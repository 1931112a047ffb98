namespace Cluster.Network.Bridge;

/// <summary>
/// When a task's program dies, the kernel refuses who still comes to its port, until all nodes have heard of it. So a port that took a connection in
/// the last half minute refuses nobody: who gets no answer tries again after a second, as every TCP does, and is sent to another task by then. A port
/// that is closed on purpose refuses after that time, and one that nobody listened on at once. For the rules of a task's cable. Pure.
/// </summary>
internal static class DeadServerRules
{
    /// <summary>That of a connection has the number 0. What ends one that is open goes on with its numbers, and passes (RFC 9293, 3.5.2).</summary>
    public const string Refusal = "tcp flags & (rst | ack) == (rst | ack) tcp sequence 0";

    /// <summary>More ports than a program has, and few enough for one that invents them.</summary>
    public const string SetOfPorts = "inet_service; flags dynamic,timeout; timeout 30s; size 1024";

    /// <summary>For what comes from the task.</summary>
    /// <param name="answers">The chain with the rules.</param>
    public static string Jump(string answers) => $"tcp flags syn,rst jump {answers}";

    /// <param name="ports">Where the task listens: a set of this kind, which packets fill.</param>
    public static string[] Rules(string ports) =>
    [
        $"tcp flags & (syn | ack) == (syn | ack) update @{ports} {{ tcp sport }}",
        $"{Refusal} tcp sport @{ports} drop",
    ];
}
