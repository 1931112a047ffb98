using System.Collections.Immutable;
using Cluster.Model.Objects;
using Cluster.Raft;
using Cluster.Store;

namespace Cluster.Manager.Raft;

/// <summary>
/// The address book of the Raft members. It is fed by committed records, which map members to nodes, and by the
/// addresses that members announce when they call, which are newer after a move. It is stored in a file, so that a
/// group that was entirely down can reconnect before it knows what is committed. Safe on any thread. Invariant: an
/// address never determines identity, only where to connect.
/// </summary>
internal sealed class PeerBook(PeerBookFile file)
{
    /// <summary>Far more than a cluster has managers. It bounds what callers can make this manager remember.</summary>
    private const int MaxMembers = 64;

    private readonly object _lock = new();
    private ImmutableSortedDictionary<MemberId, PeerRecord> _members =
        file.Load().ToImmutableSortedDictionary(entry => entry.Key, entry => new PeerRecord(entry.Value, RowAddress: null, Node: null));

    /// <summary>
    /// Raised when a member has a new address or has just made contact. Handlers must neither block nor throw.
    /// </summary>
    public event Action<MemberId>? Seen;

    public string? AddressOf(MemberId member) => Volatile.Read(ref _members).GetValueOrDefault(member)?.Address;

    /// <summary>
    /// Returns the node whose committed record has this member id, or null if this manager has no such record yet.
    /// </summary>
    public NodeId? NodeOf(MemberId member) => Volatile.Read(ref _members).GetValueOrDefault(member)?.Node;

    /// <summary>Records the address that a member announced in a call.</summary>
    public void Heard(MemberId member, string address)
    {
        Update(members =>
        {
            PeerRecord? known = members.GetValueOrDefault(member);
            if (known is null && members.Count >= MaxMembers) return members;
            return members.SetItem(member, known is null ? new PeerRecord(address, null, null) : known with { Address = address });
        });
        Seen?.Invoke(member);
    }

    /// <summary>Applies the records of a whole state, at startup and after a snapshot has replaced the state.</summary>
    public void Follow(StoreView state)
    {
        ImmutableArray<NodeRecord> managers = [.. state.Managers];
        foreach (NodeRecord node in managers) Committed(node);
        if (managers.Length == 0) return;
        ImmutableHashSet<ulong> ids = [.. managers.Select(node => node.Manager!.RaftMemberId)];
        Update(members => members.RemoveRange(members.Where(m => m.Value.Node is not null && !ids.Contains(m.Key.Value)).Select(m => m.Key)));
    }

    /// <summary>Applies the records that a commit has changed.</summary>
    public void Follow(IReadOnlyList<Change> changes)
    {
        foreach (Change change in changes.Where(static change => change.Table == Table.Nodes))
        {
            ManagerInfo? before = (change.Before as NodeRecord)?.Manager, after = (change.After as NodeRecord)?.Manager;
            if (after is not null) Committed((NodeRecord)change.After!);
            if (before is not null && before.RaftMemberId != after?.RaftMemberId)
                Update(members => members.Remove(new MemberId(before.RaftMemberId)));
        }
    }

    private void Committed(NodeRecord node)
    {
        MemberId member = new(node.Manager!.RaftMemberId);
        string address = node.Manager.Address;
        bool isNews = false;
        Update(members =>
        {
            PeerRecord? known = members.GetValueOrDefault(member);
            if (known is not null && known.RowAddress == address && known.Node == node.Id) return members;

            // An unchanged address in the record does not override one that the member has announced since.
            isNews = known?.Address != address && known?.RowAddress != address;
            return members.SetItem(member, new PeerRecord(isNews || known is null ? address : known.Address, address, node.Id));
        });
        if (isNews) Seen?.Invoke(member);
    }

    private void Update(Func<ImmutableSortedDictionary<MemberId, PeerRecord>, ImmutableSortedDictionary<MemberId, PeerRecord>> change)
    {
        lock (_lock)
        {
            ImmutableSortedDictionary<MemberId, PeerRecord> before = _members, after = change(before);
            if (ReferenceEquals(before, after)) return;
            Volatile.Write(ref _members, after);
            if (!before.Select(m => (m.Key, m.Value.Address)).SequenceEqual(after.Select(m => (m.Key, m.Value.Address))))
                file.Save([.. after.Select(m => KeyValuePair.Create(m.Key, m.Value.Address))]);
        }
    }
}

/// <summary>
/// An entry of the address book. <paramref name="RowAddress"/> and <paramref name="Node"/> come from the member's last
/// committed record.
/// </summary>
internal sealed record PeerRecord(string Address, string? RowAddress, NodeId? Node);
