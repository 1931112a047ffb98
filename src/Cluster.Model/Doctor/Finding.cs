namespace Cluster.Model.Doctor;

/// <summary>A problem that <c>cluster doctor</c> has found on a host.</summary>
/// <param name="Check">One of <see cref="Checks"/>.</param>
/// <param name="IsFailure">False for a warning.</param>
/// <param name="Problem">What is wrong.</param>
/// <param name="Fix">What to do about it.</param>
public sealed record Finding(string Check, bool IsFailure, string Problem, string Fix)
{
    /// <summary>Whether no task can start on the host.</summary>
    public bool BlocksTasks { get; init; }

    public static Finding Warning(string check, string problem, string fix) => new(check, false, problem, fix);

    public static Finding Failure(string check, string problem, string fix) => new(check, true, problem, fix);

    /// <summary>Returns a failure that keeps every task from starting.</summary>
    public static Finding Obstacle(string check, string problem, string fix) =>
        Failure(check, problem, fix) with
        {
            BlocksTasks = true,
        };
}
