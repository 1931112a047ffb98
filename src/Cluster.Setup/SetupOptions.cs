using Cluster.Client.Ssh;

namespace Cluster.Setup;

/// <summary>What <c>node init</c> with SSH addresses and <c>node add</c> are asked to do.</summary>
internal sealed record SetupOptions(
    IReadOnlyList<NodeSettings> Nodes,
    PackageSet? Packages,
    bool OpensFirewall,
    SudoPassword Sudo
);
