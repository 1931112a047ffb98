using Cluster.Api.V1;
using Cluster.Client.Ssh;

namespace Cluster.Setup;

/// <summary>The flags of <c>node init</c> and <c>node join</c> for one host. Empty values mean the defaults.</summary>
internal sealed record NodeSettings(SshAddress Address, string Name, string Advertise, string Listen, string DataPath);

/// <summary>A host that a setup command was given, and what its checks have found.</summary>
internal sealed class NewHost(SshHost ssh, NodeSettings settings, HostFacts facts)
{
    public SshHost Ssh => ssh;

    public NodeSettings Settings => settings;

    public HostFacts Facts => facts;

    public string Name => settings.Name.Length > 0 ? settings.Name : facts.NodeName;

    /// <summary>What its daemon says. Null if none runs.</summary>
    public GetNodeStatusResponse? Status { get; set; }

    /// <summary>Whether it is a node already, for example from an earlier attempt.</summary>
    public bool IsMember => Status is { NodeId.Length: > 0 };

    /// <summary>The package that it is to run. Null if it keeps what it has.</summary>
    public PackageFile? Package { get; set; }

    /// <summary>The version that it will run.</summary>
    public PackageVersion? Version => Package?.Version ?? PackageVersion.Parse(facts.DaemonVersion);

    public string Advertise { get; set; } = settings.Advertise;

    public override string ToString() => ssh.ToString();
}
