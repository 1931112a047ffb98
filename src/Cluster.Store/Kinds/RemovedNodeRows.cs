using Cluster.Model.Logs;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of the nodes that were removed last.</summary>
internal static class RemovedNodeRows
{
    public static readonly RowKind<RemovedNodeKey, RemovedNode> Kind = new(Table.RemovedNodes, static row => row.Key);
}
