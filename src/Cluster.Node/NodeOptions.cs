namespace Cluster.Node;

/// <summary>The directories and addresses of a daemon.</summary>
public sealed record NodeOptions
{
    /// <summary>The directory for data that survives a reboot.</summary>
    public required string StateDirectory { get; init; }

    /// <summary>The directory for sockets and other data that a reboot removes.</summary>
    public required string RunDirectory { get; init; }

    public required string Version { get; init; }

    /// <summary>The containerd namespace that holds this node's containers.</summary>
    public required string ContainerNamespace { get; init; }

    /// <summary>
    /// The host[:port] at which other nodes reach this manager from now on. Empty keeps the stored value.
    /// </summary>
    public string AdvertiseAddress { get; init; } = "";

    /// <summary>The host[:port] on which this manager listens from now on. Empty keeps the stored value.</summary>
    public string ListenAddress { get; init; } = "";

    /// <summary>The address or device for overlay traffic from now on. Empty keeps the stored value.</summary>
    public string DataPathAddress { get; init; } = "";

    /// <summary>
    /// Assigns the daemon's socket to a group, whose members get root's access to it. If null, only root has access.
    /// </summary>
    public Action<string>? GiveSocket { get; init; }

    /// <summary>Called with the path of the local socket once it exists.</summary>
    public Action<string>? SocketCreated { get; init; }

    public string LocalSocketPath => Path.Combine(RunDirectory, "clusterd.sock");

    public string KeysDirectory => Path.Combine(StateDirectory, "node");

    public string LogDirectory => Path.Combine(StateDirectory, "raft");

    public string AgentDirectory => Path.Combine(StateDirectory, "agent");
}
