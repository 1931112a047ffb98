namespace Cluster.LabTests.Soak.Recording;

/// <summary>Something that the soak did or saw. The checks read nothing else.</summary>
internal abstract record Entry
{
    /// <summary>When it happened, by the clock that the daemons' logs use too.</summary>
    public DateTimeOffset At { get; init; }
}

/// <summary>Only for the reader of the timeline.</summary>
internal sealed record Note(string Text) : Entry;

/// <summary>
/// A fault or an operation begins that may stop members of a stack, or of all stacks if that is null.
/// </summary>
internal sealed record Disruption(string Cause, string? Stack) : Entry;

/// <summary>An application has acknowledged a write.</summary>
internal sealed record Write(string Stack, string Id) : Entry;

/// <summary>
/// The acknowledged writes that an application lacked on a healthy cluster, in a read that started at <c>Began</c>.
/// </summary>
internal sealed record Audit(string Stack, Durability Durability, DateTimeOffset Began, IReadOnlySet<string> Missing)
    : Entry;

/// <summary>An operator's command has ended, and its effect was examined.</summary>
/// <param name="Message">The end of its standard error.</param>
/// <param name="Contradiction">What the cluster shows that does not fit the exit code.</param>
internal sealed record CommandOutcome(
    string Command,
    Expectation Expectation,
    int ExitCode,
    string Message,
    string? Contradiction = null
) : Entry;

internal enum Expectation
{
    Success,
    Failure,

    /// <summary>A valid command that a fault may have hit.</summary>
    Either,
}

/// <summary>The end of the wait for a healthy cluster, after all faults were repaired.</summary>
/// <param name="StacksDown">The applications that acknowledge no writes.</param>
internal sealed record RecoveryEnded(StatusSample Status, IReadOnlyList<string> StacksDown) : Entry;

/// <summary>Processes, mounts, rules and other things that no task owns, and that did not go away.</summary>
internal sealed record LeftoversFound(string Description) : Entry;

/// <summary>What the product's processes use on a healthy cluster. The first sample has no applications.</summary>
internal sealed record UsageSample(IReadOnlyList<ProcessUsage> Processes) : Entry;

/// <param name="Megabytes">Its anonymous memory.</param>
/// <param name="Containers">How many its host runs.</param>
internal sealed record ProcessUsage(string Host, string Program, int Descriptors, int Megabytes, int Containers);
