using Cluster.Model.Ids;
using Cluster.Store.Sequencing;

namespace Cluster.Simulation.Managers;

/// <summary>What the manager that leads says to another one. Not done: it was refused for good.</summary>
/// <param name="Version">The state that the answer rests on.</param>
/// <param name="Ended">Nodes whose sessions have to end.</param>
internal sealed record LeaderAnswer(bool IsDone, ulong Version, IReadOnlyList<NodeId> Ended)
{
    /// <summary>The answer to a report of volumes.</summary>
    public IReadOnlyList<Model.Volumes.VolumeAdvice> Advice { get; init; } = [];

    /// <summary>Null: the outcome is unknown.</summary>
    public static LeaderAnswer? Of(SubmitOutcome outcome, ulong version) =>
        outcome.Status is SubmitStatus.Committed or SubmitStatus.Refused ? new(outcome.Status == SubmitStatus.Committed, version, []) : null;
}
