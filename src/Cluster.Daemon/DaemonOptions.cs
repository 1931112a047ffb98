using Serilog.Events;

namespace Cluster.Daemon;

internal sealed record DaemonOptions
{
    public required string StateDirectory { get; init; }

    public required string RunDirectory { get; init; }

    public required LogEventLevel LogLevel { get; init; }

    /// <summary>If null, the log goes to standard error.</summary>
    public string? LogFile { get; init; }

    /// <summary>The socket of an existing containerd. If null, the daemon supervises its own.</summary>
    public string? ContainerdSocket { get; init; }

    public required string ContainerNamespace { get; init; }

    /// <summary>
    /// The privileges that containers may have on this node, out of <see cref="Model.Specs.AllowedPrivileges.All"/>.
    /// </summary>
    public IReadOnlyList<string> Allowed { get; init; } = [];

    /// <summary>The generic resources that services may reserve on this node, besides CPU and memory.</summary>
    public Model.Specs.ValueList<Model.Specs.GenericResource> Generic { get; init; } = [];

    /// <summary>The labels for constraints on engine.labels.</summary>
    public Model.Specs.Labels Labels { get; init; } = Model.Specs.Labels.Empty;

    /// <summary>When less than this percentage of the disk is free, unused images are deleted.</summary>
    public int FreeDiskPercent { get; init; }

    /// <summary>
    /// Images unused for this long are deleted regardless of free space. If null, they stay while there is room.
    /// </summary>
    public TimeSpan? LongestUnusedImage { get; init; }

    /// <summary>See <see cref="Network.NetworkOptions.BridgeSubnet"/>.</summary>
    public string? BridgeSubnet { get; init; }

    /// <summary>Empty keeps the node's stored value.</summary>
    public required string AdvertiseAddress { get; init; }

    /// <summary>Empty keeps the node's stored value.</summary>
    public required string ListenAddress { get; init; }

    /// <summary>Empty keeps the node's stored value.</summary>
    public string DataPathAddress { get; init; } = "";

    /// <summary>See <see cref="Manager.ManagerRoleOptions.ElectionTimeout"/>.</summary>
    public TimeSpan? ElectionTimeout { get; init; }

    /// <summary>The program that sets DNS records for an ACME server; empty if there is none.</summary>
    public string DnsHook { get; init; } = "";

    /// <summary>Whether published ports use IPVS, if the kernel has it.</summary>
    public bool UsesIpvs { get; init; } = true;

    /// <summary>Whether packets for containers may bypass the node's firewall.</summary>
    public bool UsesFastPath { get; init; }

    /// <summary>The host:port for metrics. If empty, they are not served.</summary>
    public required string MetricsAddress { get; init; }

    /// <summary>The group whose members may use the sockets as root does. If null, only root may.</summary>
    public int? SocketGroup { get; init; }

    /// <summary>The unix socket for Docker's API. If null, it is not served.</summary>
    public string? DockerSocket { get; init; }

    /// <summary>The host:port for Docker's API over TLS. If empty, it is not served.</summary>
    public string DockerAddress { get; init; } = "";

    /// <summary>The HOST:PORT for the dashboard over TLS. If empty, it is not served.</summary>
    public string DashboardAddress { get; init; } = "";

    /// <summary>The HOST:PORT for the webhooks of Git servers. If empty, they are not served.</summary>
    public string WebhookAddress { get; init; } = "";
}
