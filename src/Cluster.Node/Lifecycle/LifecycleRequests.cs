using Cluster.Model.Specs;
using Cluster.Model.Tokens;
using Cluster.Node.Joining;

namespace Cluster.Node.Lifecycle;

/// <param name="Name">This node's name in the cluster.</param>
internal sealed record InitSettings(string Name, string AdvertiseAddress, string ListenAddress, NodeAvailability Availability, ClusterSpec Spec)
{
    /// <summary>If null, the cluster generates its own root.</summary>
    public RootAuthority? Root { get; init; }

    /// <summary>See <see cref="DataPath"/>.</summary>
    public string DataPathAddress { get; init; } = "";
}

/// <param name="Name">This node's name in the cluster. Empty means its host name.</param>
/// <param name="DataPathAddress">See <see cref="DataPath"/>.</param>
internal sealed record RestoreSettings(
    string Name, string ListenAddress, string AdvertiseAddress, string DataPathAddress, bool RevokesIdentities = false);

/// <param name="Cluster">Null if the cluster already existed.</param>
internal sealed record InitOutcome(NodeId NodeId, ClusterRecord? Cluster, string ManagerAddress);

internal sealed record JoinSettings(
    JoinToken Token, IReadOnlyList<string> Managers, string ListenAddress, string AdvertiseAddress, JoinDetails Details)
{
    /// <summary>See <see cref="DataPath"/>.</summary>
    public string DataPathAddress { get; init; } = "";
}

internal sealed record JoinOutcome(NodeId NodeId, NodeRole Role);
