using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>One transaction's worth of the difference between the stored problems and the decided ones.</summary>
public sealed class ProblemWrites
{
    /// <summary>The author of these changes.</summary>
    public const string Actor = "problems";

    /// <summary>This many records fit into a log entry. The next pass writes the rest.</summary>
    private const int MaxRows = 400;

    /// <summary>An expected condition is stored only to keep its deadline for the next leader. Most end sooner than this.</summary>
    private static readonly TimeSpan StoreExpectedAfter = TimeSpan.FromSeconds(20);

    private readonly ProblemRecord[] _puts;
    private readonly ProblemRecord[] _deletes;

    private ProblemWrites(ProblemRecord[] puts, ProblemRecord[] deletes)
    {
        _puts = puts;
        _deletes = deletes;
    }

    /// <summary>Returns the number of records.</summary>
    public int Apply(WorkingTransaction transaction)
    {
        foreach (ProblemRecord problem in _puts)
        {
            transaction.Put(problem);
        }

        foreach (ProblemRecord problem in _deletes)
        {
            transaction.Delete(problem);
        }

        return _puts.Length + _deletes.Length;
    }

    /// <summary>Returns null if there is nothing to write. Causes are written first and deleted last.</summary>
    internal static ProblemWrites? Between(
        StoreView view,
        IReadOnlyDictionary<string, ProblemRecord> decided,
        ClusterTime now
    )
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return null;
        }

        ProblemRecord[] puts =
        [
            .. decided
                .Values.Where(problem => NeedsWrite(view.GetProblem(problem.Id), problem, now))
                .OrderBy(static problem => problem.CausedBy.Length > 0)
                .Take(MaxRows),
        ];
        ProblemRecord[] deletes =
        [
            .. view
                .Problems.Where(problem => !decided.ContainsKey(problem.Id))
                .OrderBy(static problem => problem.CausedBy.Length == 0)
                .Take(MaxRows - puts.Length),
        ];
        return puts.Length + deletes.Length == 0 ? null : new(puts, deletes);
    }

    private static bool NeedsWrite(ProblemRecord? stored, ProblemRecord decided, ClusterTime now) =>
        stored is null ? !decided.IsExpected || now - decided.Since >= StoreExpectedAfter : stored != decided;
}
