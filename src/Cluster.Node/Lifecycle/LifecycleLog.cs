using Microsoft.Extensions.Logging;

namespace Cluster.Node.Lifecycle;

/// <summary>The log messages of a node's lifecycle, all under the category of <see cref="NodeLifecycle"/>.</summary>
internal static partial class LifecycleLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Node {NodeId} resumed as {Role}")]
    public static partial void LogResumed(this ILogger logger, string nodeId, NodeRole role);

    [LoggerMessage(Level = LogLevel.Information, Message = "This node's address is now {Address}; it was {Before}")]
    public static partial void LogMoved(this ILogger logger, string before, string address);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "This node is locked, and does not start: run 'cluster node unlock' here")]
    public static partial void LogLocked(this ILogger logger);

    [LoggerMessage(
        Level = LogLevel.Information, Message = "This node's keys follow the autolock setting (locked: {IsLocked}, generation {Generation})")]
    public static partial void LogSealed(this ILogger logger, bool isLocked, ulong generation);

    [LoggerMessage(
        Level = LogLevel.Information, Message = "This manager deleted old keys of its log and snapshots: {Count}")]
    public static partial void LogForgotten(this ILogger logger, int count);

    [LoggerMessage(Level = LogLevel.Error, Message = "This node could not apply the cluster's autolock setting and will retry")]
    public static partial void LogSealingFailed(this ILogger logger, Exception error);

    [LoggerMessage(Level = LogLevel.Error, Message = "This node's roles could not be started; clusterd will retry")]
    public static partial void LogResumeFailed(this ILogger logger, Exception error);

    [LoggerMessage(Level = LogLevel.Information, Message = "Cluster {ClusterId} started with node {NodeId} at {Address}")]
    public static partial void LogInitialised(this ILogger logger, string clusterId, string nodeId, string address);

    [LoggerMessage(Level = LogLevel.Information, Message = "This machine joined cluster {ClusterId} as node {NodeId}, {Role}")]
    public static partial void LogJoined(this ILogger logger, string clusterId, string nodeId, NodeRole role);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "An earlier manager's log, whose keys are missing, was moved to {Directory}; delete it if nobody needs it")]
    public static partial void LogSetAside(this ILogger logger, string directory);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "This node could not store the new list of managers, and gets it again with the next change: {Reason}")]
    public static partial void LogManagersNotStored(this ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "This node was demoted while it became a manager: it stays a worker")]
    public static partial void LogPromotionGivenUp(this ILogger logger);

    [LoggerMessage(Level = LogLevel.Information, Message = "This node left the cluster, and deleted its state")]
    public static partial void LogLeft(this ILogger logger);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The managers may not know that this node leaves: {Reason}; if they still list it, run 'cluster node rm' on a manager")]
    public static partial void LogNotParted(this ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "Some containers or networks of the cluster are left here; 'ctr' lists containers: {Reason}")]
    public static partial void LogLeftBehind(this ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "The agent stopped with an error")]
    public static partial void LogAgentFailed(this ILogger logger, Exception error);

    [LoggerMessage(Level = LogLevel.Information, Message = "This node's certificate is renewed: role {Role}, valid until {NotAfter:u}")]
    public static partial void LogRenewed(this ILogger logger, NodeRole role, DateTime notAfter);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This node's certificate is valid from {NotBefore:u} to {NotAfter:u}, but this machine's time is {Now:u}: "
            + "the node requests a new one; if that time is wrong, correct the clock")]
    public static partial void LogNotValidNow(this ILogger logger, DateTime notBefore, DateTime notAfter, DateTime now);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "This manager issued itself a certificate that is valid until {NotAfter:u}, to request the next")]
    public static partial void LogEndedReplaced(this ILogger logger, DateTime notAfter);

    [LoggerMessage(
        Level = LogLevel.Information, Message = "The cluster removed this manager's Raft member {Member:x16}: it joins again as a new member")]
    public static partial void LogGivenUp(this ILogger logger, ulong member);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This node's certificate could not be renewed: {Reason}")]
    public static partial void LogNotRenewed(this ILogger logger, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "This node could not apply its new certificate or role and will retry")]
    public static partial void LogIdentityFailed(this ILogger logger, Exception error);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "Cluster {ClusterId} continues with this node as its only manager (incarnation {Incarnation})")]
    public static partial void LogForcedNewCluster(this ILogger logger, string clusterId, ulong incarnation);
}
