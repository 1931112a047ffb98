using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Cli.Encryption;

/// <summary>Adds the state of traffic encryption to <c>info</c>.</summary>
internal static class EncryptionInfo
{
    private const string State = "TrafficEncryption";
    private const string Warning = "EncryptionWarning";

    /// <summary>Adds what a node knows by itself, for workers and for managers without a quorum.</summary>
    public static void AddLocal(JsonObject json, GetNodeStatusResponse status)
    {
        if (status is not { State: LocalNodeState.Active, Encryption: { } own })
            return;
        json[State] = own.Stage switch
        {
            EncryptionStage.Unspecified => "off",
            EncryptionStage.Required => "on",
            _ => "changing",
        };
        json[Warning] = own switch
        {
            { Stage: EncryptionStage.Unspecified } => "",
            { Obstacle.Length: > 0 } => $"this node cannot encrypt, and gets no tasks: {own.Obstacle}",
            { Unreachable.Count: > 0 } =>
                $"this node gets no answer through WireGuard from {string.Join(", ", own.Unreachable)}",
            _ => "",
        };
    }

    /// <summary>Replaces that with the state of the whole cluster, unless the managers stop responding.</summary>
    public static async Task AddClusterAsync(
        JsonObject json,
        ClusterInfo cluster,
        DaemonConnection daemon,
        CancellationToken ct
    )
    {
        bool isOff = !cluster.Spec.EncryptTraffic && cluster.Encryption == EncryptionStage.Unspecified;
        try
        {
            EncryptionStatus status = EncryptionStatus.Of(cluster, isOff ? [] : await daemon.ListNodesAsync(ct));
            json[State] = status.State;
            json[Warning] = string.Join("; ", status.Summary);
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // The node's own state stays.
        }
    }
}
