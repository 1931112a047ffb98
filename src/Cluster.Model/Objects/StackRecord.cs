namespace Cluster.Model.Objects;

/// <summary>
/// A group of networks, secrets, configs and services deployed under one name, which is the value of their
/// <see cref="Label"/> label. The record exists from the creation of the first member, by any client, until the last
/// member is gone.
/// </summary>
public sealed record StackRecord
{
    /// <summary>Docker's label, which existing tools look for.</summary>
    public const string Label = "com.docker.stack.namespace";

    public required StackId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    /// <summary>A unique name.</summary>
    public required string Name { get; init; }

    /// <summary>The revision of the last deployment that changed something.</summary>
    public RevisionStamp Revision { get; init; } = RevisionStamp.None;

    /// <summary>
    /// The deployment that made <see cref="Revision"/>. Null if it was made below <see cref="FeatureLevels.Third"/>, or
    /// if its services were created one by one.
    /// </summary>
    public StackRelease? Release { get; init; }

    /// <summary>Null until the stack is deployed at <see cref="FeatureLevels.Fourth"/>.</summary>
    public DeclaredObjects? Declared { get; init; }

    /// <summary>
    /// Networks that a deployment has dropped from the stack. Each is deleted once nothing is attached to it.
    /// </summary>
    public ValueList<NetworkId> Leaving { get; init; } = [];

    /// <summary>
    /// Set when the stack is removed. Services are deleted first, then the objects they used, then this record.
    /// </summary>
    public bool Removing { get; init; }

    /// <summary>Null unless the stack is a clone.</summary>
    public Clones.CloneInfo? CloneInfo { get; init; }

    /// <summary>The data of earlier revisions, oldest first.</summary>
    public ValueList<StackSnapshots.StackSnapshot> Snapshots { get; init; } = [];

    /// <summary>Null unless the stack is stopped for a rollback with data.</summary>
    public StackSnapshots.DataRollback? DataRollback { get; init; }

    /// <summary>Null unless the stack follows a Git branch.</summary>
    public Git.GitSync? Git { get; init; }

    /// <summary>Whether the record exists only for its <see cref="Git"/> source or its <see cref="CloneInfo"/> so far.</summary>
    public bool AwaitsFirstDeployment => Revision.Number == 0;

    /// <summary>Null unless the leader runs an operation on the stack.</summary>
    public StackLock? Lock { get; init; }

    /// <summary>Why the last such operation has failed, or makes no progress. Stored since <see cref="FeatureLevels.Fourth"/>.</summary>
    public string OperationFailure { get; init; } = "";

    /// <summary>Whether changes are refused. Drills and clients of version 0.2.0 run their own steps, and store no <see cref="Lock"/>.</summary>
    public bool IsLocked => Lock is not null || DataRollback is not null || CloneInfo is { IsStarted: false };

    /// <summary>Says why the stack <see cref="IsLocked"/>.</summary>
    public string DescribeLock() => this switch
    {
        { DataRollback: not null, Lock: { } held, OperationFailure: "" } =>
            $"stack {Name} is stopped until the managers have finished the rollback with data that {held.Owner} began",
        { DataRollback: not null } => StackSnapshots.DataRollback.Describe(Name),
        { Lock: { Operation: StackOperation.Snapshot } held } => $"stack {Name} is locked until the snapshot for {held.Owner} is complete",
        { Lock: { } held } => $"clone {Name} does not have its data yet: the managers are copying it for {held.Owner}",
        _ => $"clone {Name} does not have its data yet: if its command was interrupted, run 'cluster stack rm {Name}' and clone again",
    };
}
