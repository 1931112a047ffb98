namespace Cluster.Model.Specs;

/// <summary>
/// A container's privileges beyond its capabilities. The node must allow those that break container isolation; see
/// <see cref="Needed"/>.
/// </summary>
public sealed record Privileges
{
    /// <summary>The <see cref="AppArmorProfile"/> that turns the default profile off.</summary>
    public const string NoAppArmorProfile = "unconfined";

    /// <summary>Privileged mode: every capability and device, and no seccomp filter.</summary>
    public bool HasAll { get; init; }

    /// <summary>Prevents setuid programs from gaining privileges.</summary>
    public bool NoNewPrivileges { get; init; }

    /// <summary>Disables the seccomp filter.</summary>
    public bool IsUnconfined { get; init; }

    /// <summary>
    /// A seccomp profile in Docker's JSON format that replaces the default one, even in a privileged container. Empty
    /// if there is none.
    /// </summary>
    public string SeccompProfile { get; init; } = "";

    /// <summary>
    /// An AppArmor profile, which must exist on the node. Empty selects the node's default profile.
    /// </summary>
    public string AppArmorProfile { get; init; } = "";

    /// <summary>Whether the container can see and signal the node's processes.</summary>
    public bool HasHostProcesses { get; init; }

    /// <summary>Whether the container shares memory and queues (IPC) with the node's processes.</summary>
    public bool HasHostIpc { get; init; }

    /// <summary>Host devices, in <see cref="Parsing.DeviceSyntax"/>.</summary>
    public ValueList<string> Devices { get; init; } = [];

    /// <summary>Returns the privileges that a node must allow for these settings.</summary>
    internal IEnumerable<string> Needed()
    {
        if (HasAll || IsUnconfined || HasHostProcesses || HasHostIpc) yield return AllowedPrivileges.Privileged;
        if (!Devices.IsEmpty) yield return AllowedPrivileges.Devices;
    }
}
