using System.Collections.Immutable;
using System.Security.Cryptography;
using Cluster.Model.Addresses;
using Cluster.Model.Certificates;

namespace Cluster.Node.Keys;

/// <summary>
/// The keys and settings that identify this machine as a particular node of a particular cluster. Never printed.
/// </summary>
internal sealed record NodeKeys
{
    public required ClusterId ClusterId { get; init; }

    public required NodeId NodeId { get; init; }

    public required NodeRole Role { get; init; }

    public required ImmutableArray<byte> RootCertificateDer { get; init; }

    /// <summary>The next root during a root rotation; otherwise empty.</summary>
    public ImmutableArray<byte> NextRootCertificateDer { get; init; } = [];

    /// <summary>Counts the changes of the roots.</summary>
    public ulong RootGeneration { get; init; }

    /// <summary>The roots that this node trusts.</summary>
    public ImmutableArray<ImmutableArray<byte>> RootsDer =>
        NextRootCertificateDer.IsEmpty ? [RootCertificateDer] : [RootCertificateDer, NextRootCertificateDer];

    /// <param name="rootsDigest">A digest as in <see cref="TrustedRoots.Digest"/>.</param>
    public bool Believes(ImmutableArray<byte> rootsDigest) => rootsDigest.AsSpan().SequenceEqual(TrustedRoots.DigestOf(RootsDer).AsSpan());

    /// <summary>Returns the same keys with different roots.</summary>
    public NodeKeys Believing(TrustedRoots roots) => this with
    {
        RootCertificateDer = roots.TrustedDer[0],
        NextRootCertificateDer = roots.TrustedDer.Length > 1 ? roots.TrustedDer[1] : [],
        RootGeneration = roots.Generation,
    };

    /// <summary>The node's certificate first, then intermediates; DER.</summary>
    public required ImmutableArray<ImmutableArray<byte>> CertificateChainDer { get; init; }

    public required ImmutableArray<byte> PrivateKeyPkcs8 { get; init; }

    /// <summary>The last known host:port addresses of the managers.</summary>
    public ImmutableArray<string> Managers { get; init; } = [];

    /// <summary>The host:port on which this node listens as a manager. Empty means the default.</summary>
    public string ListenAddress { get; init; } = "";

    /// <summary>
    /// The host:port at which other nodes reach this one as a manager. It may be empty on a worker, and is then
    /// determined on promotion.
    /// </summary>
    public string AdvertiseAddress { get; init; } = "";

    /// <summary>
    /// The address or device for overlay traffic, as the user gave it. Empty means the session's source address.
    /// </summary>
    public string DataPathAddress { get; init; } = "";

    /// <summary>The port on which every node of the cluster receives overlay traffic.</summary>
    public int DataPathPort { get; init; } = ClusterPorts.Tunnel;

    /// <summary>Set only on managers.</summary>
    public ManagerKeys? Manager { get; init; }

    public override string ToString() => $"keys of node {NodeId}";
}

/// <summary>The keys and ids that the manager role needs in addition to the node's identity.</summary>
internal sealed record ManagerKeys
{
    public required ulong RaftMemberId { get; init; }

    public required ulong Incarnation { get; init; }

    /// <summary>The 32-byte key that seals new log and snapshot data.</summary>
    public required ImmutableArray<byte> DataKey { get; init; }

    /// <summary>Earlier keys that log or snapshot files are still sealed under, newest first.</summary>
    public ImmutableArray<ImmutableArray<byte>> OlderDataKeys { get; init; } = [];

    /// <summary>The generation of the newest cluster lock that this store has applied.</summary>
    public ulong LockGeneration { get; init; }

    /// <summary>Creates the keys of a new Raft member, with its own data key.</summary>
    public static ManagerKeys Create(ulong incarnation) => new()
    {
        RaftMemberId = Math.Max(1, BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)))),
        Incarnation = incarnation,
        DataKey = NewDataKey(),
    };

    public static ImmutableArray<byte> NewDataKey() => [.. RandomNumberGenerator.GetBytes(32)];

    public override string ToString() => "***";
}
