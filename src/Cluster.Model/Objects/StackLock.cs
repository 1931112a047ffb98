namespace Cluster.Model.Objects;

/// <summary>
/// Reserves a stack for one operation that the leader runs. Other changes to the stack and its services are refused
/// meanwhile, except their removal. Stored since <see cref="FeatureLevels.Fourth"/>.
/// </summary>
/// <param name="Owner">Who asked for it, named as in the log.</param>
/// <param name="Request">Their request. Only work for it may take the next step.</param>
public sealed record StackLock(StackOperation Operation, string Owner, RequestId Request)
{
    /// <summary>For a clone: the revision of the source whose data is copied.</summary>
    public int SourceRevision { get; init; }
}

/// <summary>The numbers are stored and sent.</summary>
public enum StackOperation
{
    Snapshot = 1,
    Clone = 2,
    DataRollback = 3,
    AbortDataRollback = 4,
}
