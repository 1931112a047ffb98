namespace Cluster.Model;

/// <summary>
/// The codes by which programs tell errors of one gRPC status apart. They are part of the API, and never change; the
/// messages may. They are sent in the trailer <see cref="Trailer"/>.
/// </summary>
public static class ErrorReasons
{
    public const string Trailer = "cluster-reason";

    /// <summary>A retry of a request that was carried out, and whose object has been removed since.</summary>
    public const string RemovedSince = "REMOVED_SINCE";

    /// <summary>The object is being removed.</summary>
    public const string BeingRemoved = "BEING_REMOVED";

    /// <summary>The same request can succeed when something in progress has ended.</summary>
    public const string NotYet = "NOT_YET";

    /// <summary>A snapshot, a clone or a rollback with data holds the stack's lock.</summary>
    public const string StackLocked = "STACK_LOCKED";

    /// <summary>The change would close a route that is open.</summary>
    public const string ClosesRoute = "CLOSES_ROUTE";

    /// <summary>Some manager runs a version that lacks the feature.</summary>
    public const string UpgradeNeeded = "UPGRADE_NEEDED";
}
