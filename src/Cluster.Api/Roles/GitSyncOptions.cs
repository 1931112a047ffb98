namespace Cluster.Api.Roles;

/// <summary>Where a manager deploys commits of the stacks that follow Git. It owns and empties both directories.</summary>
/// <param name="WorkDirectory">On disk, for checkouts.</param>
/// <param name="KeyDirectory">In memory, for credentials while Git runs.</param>
/// <param name="CliPath">The <c>cluster</c> binary.</param>
/// <param name="SocketPath">The daemon's local socket.</param>
public sealed record GitSyncOptions(string WorkDirectory, string KeyDirectory, string CliPath, string SocketPath)
{
    /// <summary>The hidden flag of <c>stack deploy</c> that deploys the checkout in the working directory.</summary>
    public const string AttemptFlag = "--git-attempt";

    /// <summary>The variable that names the stack to that command, if its source is scoped.</summary>
    public const string FollowerVariable = "CLUSTER_GIT_FOLLOWER";

    /// <summary>The header with which that command limits each of its calls to the rights of that source.</summary>
    public const string FollowerHeader = "cluster-git-follower";

    /// <summary>That command's exit code for a fault that may be transient: EX_TEMPFAIL of sysexits.h.</summary>
    public const int TransientExitCode = 75;
}
