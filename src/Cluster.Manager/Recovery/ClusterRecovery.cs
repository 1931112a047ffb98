using System.Collections.Immutable;
using Cluster.Api.Codec;
using Cluster.Control.Api;
using Cluster.Control.Identities;
using Cluster.Manager.CertificateAuthority;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.Model.Validation;
using Cluster.Raft;
using Cluster.Raft.Members;
using Cluster.Raft.Storage;
using Cluster.Store;
using Cluster.Store.Replication;
using Cluster.Store.Sequencing;
using Cluster.Store.Snapshots;

namespace Cluster.Manager.Recovery;

/// <summary>
/// Recovers a cluster with a single manager, after its quorum is permanently lost or from a backup. The result is the
/// log of a new incarnation in its own directory. Earlier managers, agents and logs are recognized by their incarnation
/// and never mixed with it.
/// </summary>
public static class ClusterRecovery
{
    /// <summary>
    /// Creates a log with everything in the old one, including entries not known to be committed, which the lost quorum
    /// may have acknowledged. The old log must not be open, and is left unchanged.
    /// </summary>
    /// <param name="old">The log of the surviving manager.</param>
    /// <param name="node">Its node.</param>
    /// <param name="address">The address at which others reach it.</param>
    /// <param name="directoryOf">Returns the log directory of an incarnation.</param>
    /// <param name="now">The wall clock time.</param>
    /// <returns>The new log's incarnation.</returns>
    public static ulong ForceNewCluster(LogIdentity old, NodeId node, string address, Func<ulong, string> directoryOf, DateTimeOffset now)
    {
        StoreSnapshot state = ReadState(old);
        NodeRecord self = state.GetNode(node)
            ?? throw new InvalidOperationException($"node {node} is not in the state of its own log: it was removed from the cluster");
        ulong incarnation = NextIncarnation(state, now);
        LogIdentity log = old with { Directory = directoryOf(incarnation), Incarnation = incarnation };
        WriteLog(log, state, self with { Manager = new ManagerInfo(old.RaftMemberId, address, FeatureLevels.Supported) }, now);
        return incarnation;
    }

    /// <summary>
    /// Creates a log from a backup, for a machine that becomes the cluster's only manager with a new certificate from
    /// the cluster's root.
    /// </summary>
    /// <param name="volumes">The volumes on this machine. If it was a node of the same name before, services return to
    /// them.</param>
    /// <param name="revokesIdentities">Whether to revoke all user certificates: the backup lacks later revocations.</param>
    public static async Task<Result<(ClusterRecord Cluster, NodeRecord Node, ulong Incarnation)>> RestoreAsync(
        Stream backup,
        ReadOnlyMemory<byte> csrDer,
        string hostname,
        ValueList<string> volumes,
        ulong raftMemberId,
        string address,
        ImmutableArray<byte> dataKey,
        Func<ulong, string> directoryOf,
        IIdSource ids,
        TimeProvider timeProvider,
        bool revokesIdentities,
        CancellationToken ct)
    {
        StoreSnapshot state;
        try
        {
            state = StateReader.Read(backup, CancellationToken.None);
        }
        catch (SnapshotFormatException e)
        {
            return ClusterError.Invalid($"the backup cannot be restored: {e.Message}");
        }
        catch (FeatureLevelException e)
        {
            return ClusterError.FailedPrecondition($"the backup cannot be restored: {e.Message}");
        }

        if (state.Cluster is not { } cluster) return ClusterError.Invalid("the backup contains no cluster");
        ulong incarnation = NextIncarnation(state, timeProvider.GetUtcNow());
        Result<NodeRecord> self = await NewManagerAsync(cluster, csrDer, hostname, raftMemberId, address, ids, timeProvider, ct);
        if (self.Error is { } error) return error;
        self = self.Value with { Description = self.Value.Description with { Inventory = Model.Volumes.NodeInventory.OfNames(volumes) } };
        LogIdentity log = new(directoryOf(incarnation), cluster.Id, incarnation, raftMemberId, dataKey);
        WriteLog(log, state, self.Value, timeProvider.GetUtcNow(), revokesIdentities);
        return (cluster, self.Value, incarnation);
    }

    /// <summary>
    /// Returns an incarnation higher than the state's, and higher than any started earlier on another machine.
    /// </summary>
    private static ulong NextIncarnation(StoreSnapshot state, DateTimeOffset now) => Math.Max(state.Incarnation + 1, (ulong)now.ToUnixTimeSeconds());

    private static StoreSnapshot ReadState(LogIdentity log)
    {
        using FileRaftStorage storage = log.Open();
        RecoveredLog recovered = storage.Recovered;
        if (recovered.IsEmpty) throw new InvalidOperationException($"the log in {log.Directory} is empty");
        StoreReplica replica = new(new StoreReplicaOptions());
        if (recovered.Snapshot is { } snapshot)
        {
            using Stream content = storage.OpenSnapshot(snapshot);
            replica.Restore(StateReader.Read(content, CancellationToken.None));
        }

        foreach (LogEntry entry in recovered.Entries)
        {
            if (entry.Index > (recovered.Snapshot?.Index ?? 0) && entry.Kind == EntryKind.Data) replica.Apply(entry.Data);
        }

        return replica.Committed;
    }

    private static async Task<Result<NodeRecord>> NewManagerAsync(
        ClusterRecord cluster, ReadOnlyMemory<byte> csrDer, string hostname, ulong raftMemberId, string address, IIdSource ids,
        TimeProvider timeProvider, CancellationToken ct)
    {
        SigningRequest request =
            SigningRequest.Read(csrDer.Span) is { IsOk: true } read ? read.Value : throw new InvariantException("a node's own request is not valid");
        NodeId id = new(ids.Next());
        using ExternalSigner external = new(static () => null, timeProvider);
        Result<ImmutableArray<byte>> certificate = await new CertificateSigner(external, timeProvider)
            .SignAsync(cluster, request, new CertificateIdentity(cluster.Id, id, NodeRole.Manager), ct);
        if (certificate.Error is { } error) return error;
        return new NodeRecord
        {
            Id = id,
            Spec = new NodeSpec { Name = NodeSpecValidator.IsName(hostname) ? hostname : "", Role = NodeRole.Manager },
            Description = new NodeDescription { Hostname = hostname },
            Certificate = new NodeCertificate(
                request.PublicKeyDigest, certificate.Value, NodeRole.Manager, RootAuthority.DigestOf(RootChain.Issuing(cluster).CertificateDer)),
            Manager = new ManagerInfo(raftMemberId, address, FeatureLevels.Supported),
        };
    }

    /// <summary>Writes a single-member log that starts with the state. The log is complete when this returns.</summary>
    private static void WriteLog(LogIdentity log, StoreSnapshot state, NodeRecord survivor, DateTimeOffset now, bool revokesIdentities = false)
    {
        // Cluster time continues from the wall clock, unless that is obviously wrong.
        ClusterTime wall = ClusterTime.FromUtc(now);
        bool isLater = wall > state.Time && wall - state.Time <= ClusterClock.MaxStep;
        WorkingTransaction transaction = new(state.BeginIncarnation(log.Incarnation), isLater ? wall : state.Time) { Actor = $"local:{survivor.Id}" };
        RecoveryCommands.KeepOneManager(transaction, survivor);
        if (revokesIdentities) RevocationCommands.RevokeAllAfterRestore(transaction);
        StoreSnapshot start = transaction.Seal();

        using FileRaftStorage storage = log.Open();
        if (!storage.Recovered.IsEmpty) throw new InvalidOperationException($"a log already exists in {log.Directory}");
        LogPosition position = new(1, 1);
        SnapshotMetadata metadata = new(position, RaftMembership.OfVoters(new MemberId(log.RaftMemberId)));
        using (IRaftSnapshotWriter writer = storage.CreateSnapshot(metadata))
        {
            StateWriter.Write(start, writer.Content, CancellationToken.None);
            writer.Commit();
        }

        storage.Persist(
            new PersistBatch(0, new HardState(1, MemberId.None, position.Index), new SnapshotMark(position, position.Index, ResetsLog: true), []));
    }
}

/// <summary>Identifies a Raft log: its owner, its directory and its encryption keys.</summary>
public sealed record LogIdentity(string Directory, ClusterId ClusterId, ulong Incarnation, ulong RaftMemberId, ImmutableArray<byte> DataKey)
{
    /// <summary>Earlier keys, which decrypt data written before.</summary>
    public ImmutableArray<ImmutableArray<byte>> OlderDataKeys { get; init; } = [];

    internal FileRaftStorage Open() =>
        FileRaftStorage.Open(
            Directory,
            new StorageIdentity(ClusterId.Value, Incarnation, new MemberId(RaftMemberId)),
            new RaftDataKeys(DataKey, OlderDataKeys),
            new FileRaftStorageOptions());

    public override string ToString() => $"log of member {RaftMemberId:x16} in {Directory}";
}
