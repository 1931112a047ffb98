using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>The result of one pass of the <see cref="ProblemLoop"/>. It never changes, so any thread may read it.</summary>
public sealed record ProblemPass
{
    /// <summary>Ordered by id.</summary>
    public required IReadOnlyList<ProblemRecord> Problems { get; init; }

    /// <summary>What the store lacks of <see cref="Problems"/>. Null if nothing, and below feature level 3.</summary>
    public required ProblemWrites? Writes { get; init; }

    /// <summary>A sentence for each thing that could not be checked.</summary>
    public required IReadOnlyList<string> Unknowns { get; init; }

    /// <summary>Whether a round of questions to the nodes would remove an unknown.</summary>
    public required bool HasUnaskedNodes { get; init; }

    /// <inheritdoc cref="ProblemSignals.Managers"/>
    public required IReadOnlyList<ManagerSignal>? Managers { get; init; }

    /// <inheritdoc cref="ProblemSignals.Paths"/>
    public required PathSurvey Paths { get; init; }

    /// <summary>The cost of the pass, by which the owner paces the next.</summary>
    public required int TasksRead { get; init; }
}
