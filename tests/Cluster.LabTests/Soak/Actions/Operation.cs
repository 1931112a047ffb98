namespace Cluster.LabTests.Soak.Actions;

/// <summary>One command of the operator, and how to tell what it did.</summary>
/// <param name="Line">The arguments of <c>cluster</c>, separated by spaces.</param>
/// <param name="FindMissingEffect">Runs after the exit code 0. Returns what the command has not done, or null.</param>
internal sealed record Operation(string Line, Func<Task<string?>> FindMissingEffect)
{
    /// <summary>For commands that wait. It only keeps a stuck one from hanging the run.</summary>
    public const string Timeout = "--timeout 10m";

    public string Input { get; init; } = "";

    public bool MustFail { get; init; }

    /// <summary>Runs after a failure that no fault explains. Returns what contradicts it, or null.</summary>
    public Func<Task<string?>> FindSignOfSuccess { get; init; } = static () => Task.FromResult<string?>(null);
}
