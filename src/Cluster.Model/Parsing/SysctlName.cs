namespace Cluster.Model.Parsing;

/// <summary>Classifies kernel parameters (sysctls) by name.</summary>
public static class SysctlName
{
    private static readonly string[] OfIpcAndUts =
    [
        "kernel.domainname", "kernel.msgmax", "kernel.msgmnb", "kernel.msgmni", "kernel.sem", "kernel.shmall", "kernel.shmmax", "kernel.shmmni",
        "kernel.shm_rmid_forced",
    ];

    /// <summary>Whether the sysctl is namespaced per container. Any other would change the node.</summary>
    public static bool IsOfContainer(string name) =>
        name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-') && !name.Contains("..", StringComparison.Ordinal)
        && (IsOfNetwork(name) || name.StartsWith("fs.mqueue.", StringComparison.Ordinal) || OfIpcAndUts.Contains(name, StringComparer.Ordinal));

    /// <summary>
    /// Whether the sysctl belongs to the network namespace, which is the node's in host network mode.
    /// </summary>
    public static bool IsOfNetwork(string name) => name.StartsWith("net.", StringComparison.Ordinal);
}
