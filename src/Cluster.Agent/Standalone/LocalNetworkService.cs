using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalAnswers;

namespace Cluster.Agent.Local;

/// <summary>The networks of this machine on the daemon's local socket.</summary>
internal sealed class LocalNetworkService(LocalContainers containers) : LocalNetworks.LocalNetworksBase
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
        return System.Threading.Tasks.Task.FromResult(response);
    }

    public override Task<LocalNetworkResponse> RemoveLocalNetwork(RemoveLocalNetworkRequest request, ServerCallContext context) =>
        GuardAsync(async () => Answer((await containers.RemoveNetworkAsync(request.Network, context.CancellationToken)).OrThrow()));

    public override Task<ContainerResponse> ConnectContainer(ConnectContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        if (!NetworkAddress.TryParse(request.Address, out NetworkAddress address))
            throw Refusal.Invalid($"'{request.Address}' is not an IP address").ToRpcException();
        (await containers.ConnectAsync(keeper, Read(request.Network, NetworkCodec.ToModel), address, context.CancellationToken)).OrThrow();
        return await AnswerAsync(keeper, context);
    });

    public override Task<ContainerResponse> DisconnectContainer(DisconnectContainerRequest request, ServerCallContext context) =>
        GuardAsync(async () =>
        {
            ContainerKeeper keeper = await FindAsync(request.Container, context);
            containers.Disconnect(keeper, request.Network).OrThrow();
            return await AnswerAsync(keeper, context);
        });

    private async Task<ContainerKeeper> FindAsync(string name, ServerCallContext context)
    {
        await containers.WhenRunningAsync(context.CancellationToken);
        return containers.Find(name).OrThrow();
    }

    /// <summary>When one that runs is where it is to be.</summary>
    private async Task<ContainerResponse> AnswerAsync(ContainerKeeper keeper, ServerCallContext context) => new()
    {
        Container = containers.Complete(await keeper.UntilAsync(
            static container => container.Status.State != LocalState.Running || container.Status.Attached == container.Places,
            context.CancellationToken)).ToProto(),
    };

    private static LocalNetworkResponse Answer(NetworkRecord network) => new() { Network = network.ToProto() };
}
