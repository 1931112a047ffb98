using Microsoft.Extensions.Logging;

namespace Cluster.Network;

public sealed partial class BridgeNetworkPlane
{
    [LoggerMessage(LogLevel.Information, "the network of task {TaskId}, which is not wanted any more, is removed")]
    private partial void LogLeftOver(TaskId taskId);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private partial void LogFailed(string problem);

    [LoggerMessage(LogLevel.Warning, "somebody has removed the rules of the containers' network ('{Table}', for one): they are made anew")]
    private partial void LogRulesGone(string table);

    [LoggerMessage(LogLevel.Warning, "this node cannot answer on published ports: {Reason}")]
    private partial void LogNoMesh(string reason);

    [LoggerMessage(LogLevel.Warning, "another firewall is in the way of containers: {Firewall}")]
    private partial void LogFirewall(string firewall);

    [LoggerMessage(LogLevel.Warning, "containers here reach none on other nodes: {Reason}. Start clusterd with --data-path-addr")]
    private partial void LogApart(string reason);

    [LoggerMessage(LogLevel.Warning, "this node can be on no encrypted network: {Obstacle}")]
    private partial void LogNoEncryption(string obstacle);

    [LoggerMessage(LogLevel.Information, "there is a new key for encrypted networks")]
    private partial void LogNewKey();

    [LoggerMessage(LogLevel.Warning, "this node's kernel has IPVS, but not all of it that published ports need: {Obstacle}")]
    private partial void LogIncompleteIpvs(string obstacle);

    [LoggerMessage(LogLevel.Information, "connections to published ports are spread with {Balancer}")]
    private partial void LogBalancer(string balancer);
}
