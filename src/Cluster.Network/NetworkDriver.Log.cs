using Microsoft.Extensions.Logging;

namespace Cluster.Network;

public sealed partial class NetworkDriver
{
    [LoggerMessage(LogLevel.Information, "clusterd removes the network of task {TaskId}, which no longer runs here")]
    private partial void LogLeftOver(TaskId taskId);

    [LoggerMessage(
        LogLevel.Warning,
        "network {Network} overlaps {Subnet}, to which this node has a route: its containers cannot reach the hosts "
            + "there in the overlapping range")]
    private partial void LogOverlap(string network, Model.Addresses.Subnet subnet);

    [LoggerMessage(LogLevel.Warning, "clusterd could not maintain the networks of this node and will retry: {Problem}")]
    private partial void LogFailed(string problem);

    [LoggerMessage(LogLevel.Warning, "another program removed firewall rules of containers, such as table '{Table}': clusterd restores them")]
    private partial void LogRulesGone(string table);

    [LoggerMessage(LogLevel.Warning, "another program removed or disabled {Part}, which containers need: clusterd restores the network")]
    private partial void LogDamage(string part);

    [LoggerMessage(LogLevel.Warning, "this node cannot serve published ports: {Reason}")]
    private partial void LogNoMesh(string reason);

    [LoggerMessage(LogLevel.Warning, "another program set {Setting} to 0, which cuts containers off: clusterd has set it to 1 again")]
    private partial void LogForwardingOff(string setting);

    [LoggerMessage(LogLevel.Warning, "containers on this node cannot reach those on other nodes: {Reason}. Start clusterd with --data-path-addr")]
    private partial void LogApart(string reason);

    [LoggerMessage(LogLevel.Warning, "this node cannot use encrypted networks: {Obstacle}")]
    private partial void LogNoEncryption(string obstacle);

    [LoggerMessage(LogLevel.Information, "this node has applied the stage {Stage} of traffic encryption")]
    private partial void LogEncryptionStage(Model.Encryption.EncryptionStage stage);

    [LoggerMessage(LogLevel.Warning, "this node cannot encrypt its traffic, and gets no tasks: {Obstacle}")]
    private partial void LogNoTrafficEncryption(string obstacle);

    [LoggerMessage(LogLevel.Information, "the fast path is off while the cluster encrypts its traffic")]
    private partial void LogFastPathOff();

    [LoggerMessage(LogLevel.Information, "this node has a new key for encrypted networks")]
    private partial void LogNewKey();

    [LoggerMessage(LogLevel.Warning, "the IPVS of this node's kernel lacks a feature that published ports need: {Obstacle}")]
    private partial void LogIncompleteIpvs(string obstacle);

    [LoggerMessage(LogLevel.Information, "{Balancer} distributes connections to published ports")]
    private partial void LogBalancer(string balancer);

    [LoggerMessage(LogLevel.Information, "the fast path takes packets from {Device}, before the firewall of this node sees them")]
    private partial void LogFastPath(string device);

    [LoggerMessage(LogLevel.Warning, "the fast path is limited: {Obstacle}")]
    private partial void LogFastPathObstacle(string obstacle);
}
