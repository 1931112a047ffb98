using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalRpcErrors;

namespace Cluster.Agent.Standalone;

/// <summary>The gRPC service for local networks on the daemon's local socket.</summary>
internal sealed class LocalNetworkService(StandaloneContainers containers) : LocalNetworks.LocalNetworksBase
{
    public override Task<LocalNetworkResponse> CreateLocalNetwork(CreateLocalNetworkRequest request, ServerCallContext context) =>
        GuardAsync(async () =>
        {
            Model.Specs.NetworkSpec spec = Read(request.Spec, NetworkCodec.ToModel);
            return Answer((await containers.CreateNetworkAsync(spec, context.CancellationToken)).OrThrow());
        });

    public override Task<ListLocalNetworksResponse> ListLocalNetworks(ListLocalNetworksRequest request, ServerCallContext context)
    {
        IReadOnlyList<NetworkRecord> all = containers.Networks;
        if (request.Network.Length > 0) all = [LocalNetworkRules.Find(all, request.Network).OrThrow()];
        ListLocalNetworksResponse response = new() { Networks = { all.Select(static network => network.ToProto()) } };
        response.BridgeSubnet = containers.BridgeSubnet.ToString();
        response.ClusterNetworks.Add(containers.ClusterNetworks.Select(static network => RecordOf(network).ToProto()));
        return System.Threading.Tasks.Task.FromResult(response);
    }

    public override Task<LocalNetworkResponse> RemoveLocalNetwork(RemoveLocalNetworkRequest request, ServerCallContext context) =>
        GuardAsync(async () => Answer((await containers.RemoveNetworkAsync(request.Network, context.CancellationToken)).OrThrow()));

    public override Task<ContainerResponse> ConnectContainer(ConnectContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerController controller = await FindAsync(request.Container, context);
        if (!NetworkAddress.TryParse(request.Address, out NetworkAddress address))
            throw ClusterError.Invalid($"'{request.Address}' is not an IP address").ToRpcException();
        ValueList<Model.Specs.LocalLink> links = [.. request.Links.Select(static link => new Model.Specs.LocalLink(link.Container, link.Alias))];
        (await containers.ConnectAsync(controller, Read(request.Network, NetworkCodec.ToModel), address, context.CancellationToken, links)).OrThrow();
        return await AnswerAsync(controller, context);
    });

    public override Task<ContainerResponse> DisconnectContainer(DisconnectContainerRequest request, ServerCallContext context) =>
        GuardAsync(async () =>
        {
            ContainerController controller = await FindAsync(request.Container, context);
            containers.Disconnect(controller, request.Network).OrThrow();
            return await AnswerAsync(controller, context);
        });

    private async Task<ContainerController> FindAsync(string name, ServerCallContext context)
    {
        await containers.WhenRunningAsync(context.CancellationToken);
        return containers.Find(name).OrThrow();
    }

    /// <summary>Responds once a running container is attached to its desired networks.</summary>
    private async Task<ContainerResponse> AnswerAsync(ContainerController controller, ServerCallContext context) => new()
    {
        Container = containers.Complete(await controller.UntilAsync(
            static container => container.Status.State != LocalState.Running || container.Status.Attached == container.Places,
            context.CancellationToken)).ToProto(),
    };

    private static NetworkRecord RecordOf(Model.Objects.NetworkAssignment network) => new()
    {
        Id = network.Id,
        Spec = new() { Name = network.Name, IsEncrypted = network.IsEncrypted, IsInternal = network.IsInternal, Mtu = network.Mtu },
        Vni = network.Vni,
        Subnet = network.Subnet,
        Ipv6Subnet = network.Ipv6Subnet,
        IsIngress = network.IsIngress,
    };

    private static LocalNetworkResponse Answer(NetworkRecord network) => new() { Network = network.ToProto() };
}
