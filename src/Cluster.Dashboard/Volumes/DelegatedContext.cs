namespace Cluster.Dashboard.Volumes;

/// <summary>How a manager's dashboard tells the command line for which user it acts.</summary>
public static class DelegatedContext
{
    /// <summary>
    /// The value of <c>--context</c>. No stored context can have this name, so an older command line fails instead of
    /// acting as root.
    /// </summary>
    public const string Name = "@delegated";

    /// <summary>The variable with the header that identifies the user, as <c>NAME:VALUE</c>.</summary>
    public const string HeaderVariable = "CLUSTER_DELEGATED_HEADER";

    /// <summary>The variable with the path of the daemon's socket.</summary>
    public const string SocketVariable = "CLUSTER_DELEGATED_SOCKET";
}
