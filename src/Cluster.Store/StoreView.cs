using Cluster.Model.Problems;
using Cluster.Store.Kinds;
using Cluster.Store.Rows;

namespace Cluster.Store;

/// <summary>
/// A read-only view of the cluster's records: at one committed or speculative version (<see cref="StoreSnapshot"/>), or
/// in a transaction with its own writes (<see cref="WorkingTransaction"/>). All enumerations are sorted by key, are
/// lazy, and show the state at the time of the call, so a loop may write to the records that it enumerates.
/// </summary>
public abstract partial class StoreView
{
    // A mutable struct: never copied except by Freeze.
    private protected PerTable<TableRows> _tables;

    private protected StoreView(ulong version, ulong incarnation, ClusterTime time)
    {
        Version = version;
        Incarnation = incarnation;
        Time = time;
    }

    /// <summary>
    /// The state's version, which counts committed entries. For a transaction, it is the version of the base state.
    /// </summary>
    public ulong Version { get; }

    /// <summary>The cluster's incarnation, which changes with a restore or a forced new cluster.</summary>
    public ulong Incarnation { get; }

    /// <summary>No version of this incarnation is lower, and none of an earlier one is as high.</summary>
    public ulong IncarnationStart => StartOf(Incarnation);

    /// <summary>The cluster time of the entry that produced <see cref="Version"/>.</summary>
    public ClusterTime Time { get; }

    /// <summary>The tables, in the order used by changes, entries and snapshots.</summary>
    public static IReadOnlyList<Table> Tables { get; } = [.. Schema.All.Select(static kind => kind.Table)];

    private protected static ulong StartOf(ulong incarnation) => incarnation > 1 ? incarnation << 20 : 0;

    public int CountOf(Table table) => _tables[table].Count;

    /// <summary>Returns the records of any table.</summary>
    public IEnumerable<object> RowsOf(Table table) => _tables[table].All;

    /// <summary>Null before the cluster is initialised.</summary>
    public ClusterRecord? Cluster => Index(ClusterRows.Only).Get(0);

    public int NodeCount => Rows(NodeRows.Kind).Count;

    public IEnumerable<NodeRecord> Nodes => Rows(NodeRows.Kind).All;

    public NodeRecord? GetNode(NodeId id) => Rows(NodeRows.Kind).Get(id);

    public IEnumerable<Model.Logs.RemovedNode> RemovedNodes => Rows(RemovedNodeRows.Kind).All;

    public NodeRecord? FindNodeByPublicKey(ReadOnlySpan<byte> digest) => Index(NodeRows.ByPublicKey).Get(new([.. digest]));

    public NodeRecord? FindNodeByName(string name) => Index(NodeRows.ByName).Get(NodeRows.KeyOf(name));

    /// <summary>The nodes that have a <see cref="NodeRecord.Manager"/>, in id order.</summary>
    public IEnumerable<NodeRecord> Managers => Index(NodeRows.Managers).All;

    public NodeRecord? FindManager(ulong raftMemberId) => Managers.FirstOrDefault(node => node.Manager!.RaftMemberId == raftMemberId);

    public IEnumerable<SecretRecord> Secrets => Rows(SecretRows.Kind).All;

    /// <summary>Revisions of secrets and configs that are not the newest.</summary>
    public IEnumerable<SecretRecord> ReplacedSecrets => Index(SecretRows.Replaced).All;

    public SecretRecord? GetSecret(SecretId id) => Rows(SecretRows.Kind).Get(id);

    public SecretRecord? FindSecretByName(SecretKind kind, string name) => Index(SecretRows.ByName).Get(SecretRows.NameOf(kind, name));

    public IEnumerable<StackRecord> Stacks => Rows(StackRows.Kind).All;

    public StackRecord? GetStack(StackId id) => Rows(StackRows.Kind).Get(id);

    public StackRecord? FindStackByName(string name) => Index(StackRows.ByName).Get(new(name));

    public IEnumerable<Revision> Revisions => Rows(RevisionRows.Kind).All;

    public Revision? GetRevision(RevisionKey key) => Rows(RevisionRows.Kind).Get(key);

    /// <summary>Returns the revisions of a service or a stack, oldest first.</summary>
    public IEnumerable<Revision> RevisionsOf(UInt128 owner) => Rows(RevisionRows.Kind).Range(new(owner, int.MinValue), new(owner, int.MaxValue));

    /// <summary>Ordered by id, which begins with the kind.</summary>
    public IEnumerable<ProblemRecord> Problems => Rows(ProblemRows.Kind).All;

    public ProblemRecord? GetProblem(string id) => Rows(ProblemRows.Kind).Get(new(id));

    public int RequestCount => Rows(RequestRows.Kind).Count;

    public IEnumerable<RequestRecord> Requests => Rows(RequestRows.Kind).All;

    public IEnumerable<RequestRecord> OldestRequests => Index(RequestRows.ByAge).All;

    public RequestRecord? GetRequest(RequestId id) => Rows(RequestRows.Kind).Get(id);

    private TableRows<TKey, TRow> Rows<TKey, TRow>(RowKind<TKey, TRow> kind)
        where TKey : struct, IComparable<TKey>
        where TRow : class, IEquatable<TRow> => (TableRows<TKey, TRow>)_tables[kind.Table];

    /// <summary>Returns this state's instance of an index that a kind declares.</summary>
    private TIndex Index<TIndex>(TIndex declared) where TIndex : RowIndex => (TIndex)_tables[declared.Table].IndexAt(declared.Position);
}
