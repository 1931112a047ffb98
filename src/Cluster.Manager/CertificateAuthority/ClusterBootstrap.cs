using System.Collections.Immutable;
using System.Security.Cryptography;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Tokens;
using Cluster.Model.Validation;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>
/// Creates the first two records of a new cluster: the cluster with a new root CA and secrets, and its first manager.
/// </summary>
public static class ClusterBootstrap
{
    /// <param name="csrDer">The first node's certificate signing request.</param>
    /// <param name="advertiseAddress">The address at which others reach the node.</param>
    /// <param name="raftMemberId">Its Raft member id.</param>
    /// <param name="spec">The cluster's settings.</param>
    /// <param name="givenRoot">The root CA, or null to create one. If it has no key, an external CA from the spec
    /// signs.</param>
    /// <param name="availability">The first node's availability.</param>
    /// <param name="name">The first node's name.</param>
    /// <param name="ids">The source of ids.</param>
    /// <param name="timeProvider">The clock.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task<Result<(ClusterRecord Cluster, NodeRecord Node)>> BootstrapAsync(
        ReadOnlyMemory<byte> csrDer,
        string advertiseAddress,
        ulong raftMemberId,
        ClusterSpec spec,
        RootAuthority? givenRoot,
        NodeAvailability availability,
        string name,
        IIdSource ids,
        TimeProvider timeProvider,
        CancellationToken ct)
    {
        if (ClusterSpecValidator.Validate(spec) is { } unfit) return unfit;
        NodeSpec first = new() { Name = name, Role = NodeRole.Manager, Availability = availability };
        if (NodeSpecValidator.Validate(first) is { } unnamed) return unnamed;
        DateTimeOffset now = timeProvider.GetUtcNow();
        Result<RootAuthority> root = givenRoot is null
            ? default(Result<RootAuthority>)
            : RootCertificates.Import(givenRoot.CertificateDer.AsSpan(), givenRoot.KeyPkcs8.AsSpan(), [], now);
        if (givenRoot is not null && root.Error is { } error) return error;
        if (givenRoot is null && !spec.ExternalAuthorities.IsEmpty) return RootCertificates.MustBeGiven;
        SigningRequest request = ReadOwn(csrDer.Span);
        ClusterRecord cluster = NewCluster(spec, givenRoot is null ? null : root.Value, ids, now);
        CertificateIdentity identity = new(cluster.Id, new NodeId(ids.Next()), NodeRole.Manager);
        using ExternalSigner external = new(static () => null, timeProvider);
        Result<ImmutableArray<byte>> certificate = await new CertificateSigner(external, timeProvider).SignAsync(cluster, request, identity, ct);
        if (certificate.Error is { } failure) return failure;
        ManagerInfo manager = new(raftMemberId, advertiseAddress, FeatureLevels.Supported);
        return (cluster, new NodeRecord
        {
            Id = identity.NodeId,
            Spec = first,
            Certificate = new NodeCertificate(
                request.PublicKeyDigest, certificate.Value, NodeRole.Manager, RootAuthority.DigestOf(cluster.Root.CertificateDer)),
            Manager = manager,
        });
    }

    private static SigningRequest ReadOwn(ReadOnlySpan<byte> csrDer) =>
        SigningRequest.Read(csrDer) is { IsOk: true } read ? read.Value : throw new InvariantException("the first node's own request is not valid");

    private static ClusterRecord NewCluster(ClusterSpec spec, RootAuthority? root, IIdSource ids, DateTimeOffset now)
    {
        ClusterId id = new(ids.Next());
        ClusterLock present = spec.Autolock ? new ClusterLock(1, UnlockKeys.New()) : ClusterLock.Open;
        return new ClusterRecord
        {
            Id = id,
            Spec = spec,
            Root = root ?? RootCertificates.Create(id, now),
            JoinSecrets = new JoinSecrets(NewSecret(), NewSecret()),
            Lock = present,
        };
    }

    private static UInt128 NewSecret()
    {
        Span<byte> bytes = stackalloc byte[16];
        RandomNumberGenerator.Fill(bytes);
        return System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }
}

internal static class UnlockKeys
{
    public static ImmutableArray<byte> New() => [.. RandomNumberGenerator.GetBytes(UnlockKeyText.Bytes)];
}
