using Cluster.Model.Parsing;

namespace Cluster.Model.Objects;

/// <summary>
/// The first part of a canary or blue-green update. New tasks run beside the old ones, and no old task is stopped, so
/// one change of this record moves the traffic forward or back.
/// </summary>
public sealed record UpdateTrial
{
    public required UpdateStrategy Strategy { get; init; }

    /// <summary>The template of the old tasks. Slots that are added before the switch get it too.</summary>
    public required TemplateId From { get; init; }

    /// <summary>The percentage of the requests that the new tasks get.</summary>
    public int Share { get; init; }

    /// <summary>The share of the present step. It is above <see cref="Share"/> while new tasks start.</summary>
    public required int Target { get; init; }

    /// <summary>When the step's pause began. None before that, and when a user has ended the pause.</summary>
    public ClusterTime ReachedAt { get; init; }

    /// <summary>
    /// Old tasks in the slots up to this one get only requests through routes. That brings the new tasks' part of all
    /// other connections, which are shared equally, near to <see cref="Share"/>.
    /// </summary>
    public int RestingSlots { get; init; }

    /// <summary>
    /// The requests that the old tasks had before the switch of blue-green. They get none afterwards, so a new leader
    /// needs these to compare with.
    /// </summary>
    public Scaling.RequestCounts Baseline { get; init; }

    /// <summary>Whether the step's tasks have started and have their share.</summary>
    public bool IsReached => Share == Target;

    /// <summary>Returns the end of the step's pause; none if there is no pause now.</summary>
    public ClusterTime EndOfPause(UpdatePolicy policy) =>
        ReachedAt.IsNone ? default : ReachedAt + policy.PauseOrDefault();

    /// <summary>Describes the present step in one line.</summary>
    public string Describe(UpdatePolicy policy)
    {
        string pause = GoDuration.Format(policy.PauseOrDefault());
        if (Strategy == UpdateStrategy.BlueGreen)
        {
            return IsReached
                ? $"blue-green: the new tasks get all traffic, and the old ones stay for {pause}"
                : "blue-green: new tasks are starting without traffic";
        }

        ValueList<int> steps = policy.StepsOrDefault();
        string step = $"canary step {steps.Count(one => one < Target) + 1} of {steps.Count}";
        return IsReached
            ? $"{step}: new tasks get {Share}% of the requests for {pause}"
            : $"{step}: new tasks are starting for {Target}% of the requests";
    }
}
