using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Grpc.Core;

namespace Cluster.DockerApi.Connection;

/// <summary>
/// A client of the public API on the node's own socket, as the CLI uses it. Calls that need a manager fail if this node
/// is not one.
/// </summary>
/// <param name="socket">The node's socket.</param>
/// <param name="time">The clock.</param>
/// <param name="ids">The source of request ids.</param>
/// <param name="caller">Sent with every call to identify the user; see <see cref="Rpc.Server.DelegatedIdentity"/>. Null
/// means root.</param>
internal sealed class NodeConnection(string socket, TimeProvider time, IIdSource ids, Metadata? caller = null) : ClusterConnection(time, ids)
{
    /// <summary>All images arrive in one response, with their labels.</summary>
    private const int MaxAnswerBytes = 64 << 20;

    private readonly RpcChannel _channel = new(
        new RpcChannelOptions { Address = RpcAddress.Unix(socket), DefaultMetadata = caller, MaxReceiveMessageBytes = MaxAnswerBytes });

    /// <summary>The directory in which the node keeps its images, containers and volumes.</summary>
    public string StateDirectory { get; init; } = "";

    public LocalNode.LocalNodeClient Node => new(_channel);

    public Api.V1.Images.ImagesClient Images => new(_channel);

    public Builds.BuildsClient Builds => new(_channel);

    public Api.V1.Volumes.VolumesClient Volumes => new(_channel);

    /// <summary>The client for this machine's standalone containers.</summary>
    public LocalContainers.LocalContainersClient Containers => new(_channel);

    public LocalNetworks.LocalNetworksClient LocalNetworks => new(_channel);

    protected override ChannelBase Channel => _channel;

    public async Task<GetNodeStatusResponse> StatusAsync(CancellationToken ct) => await Node.GetStatusAsync(new GetNodeStatusRequest(), Soon(ct));

    protected override void Close() => _channel.Dispose();
}
