using Cluster.Model.Problems;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of problems. It is written from <see cref="FeatureLevels.Third"/> on.</summary>
internal static class ProblemRows
{
    public static readonly RowKind<ProblemKey, ProblemRecord> Kind = new(Table.Problems, static row => new(row.Id));
}
