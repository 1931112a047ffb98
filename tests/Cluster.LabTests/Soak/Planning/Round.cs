using Cluster.LabTests.Outages.Site;

namespace Cluster.LabTests.Soak.Planning;

/// <summary>An operator's action and usually a fault. It begins and ends with a healthy cluster.</summary>
/// <param name="Stack">What the action works on, if it needs a stack.</param>
/// <param name="Host">What the action works on, if it needs a node.</param>
/// <param name="Manager">Gets the action's commands.</param>
internal sealed record Round(int Number, ActionKind Action, string Stack, string Host, string Manager)
{
    /// <summary>Selects one of the stack's services, as the remainder of a division by their number.</summary>
    public int ServiceIndex { get; init; }

    public Fault? Fault { get; init; }

    /// <summary>The time between the fault and its repair.</summary>
    public int HoldSeconds { get; init; }

    public FaultTiming Timing { get; init; }

    /// <summary>How long the command runs before a fault <see cref="FaultTiming.DuringCommand"/>.</summary>
    public int HeadStartSeconds { get; init; }

    public override string ToString()
    {
        string action = $"round {Number}: {Action} (stack {Stack}, node {Host}, through {Manager})";
        return Fault is null ? action : $"{action}, fault {Fault.Name} for {HoldSeconds} s, {Timing}";
    }
}

internal enum ActionKind
{
    Deploy,
    BadDeploy,
    Rollback,
    Drain,
    Clone,
    Backup,
    Drill,
    RotateSecret,
    RotateCa,
    Upgrade,
}

internal enum FaultTiming
{
    BeforeCommand,
    DuringCommand,
    AfterAction,
}
