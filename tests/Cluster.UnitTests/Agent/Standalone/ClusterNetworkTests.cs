using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Agent.Standalone;

/// <summary>Containers of a machine on networks of the cluster, whose addresses the managers give.</summary>
public sealed class ClusterNetworkTests : LocalMachineTest
{
    [Fact]
    public async Task Is_on_a_network_of_the_cluster_when_the_managers_have_given_it_an_address()
    {
        LocalManagers managers = new(Machine);
        StandaloneSpec spec = LocalMachine.Spec("debug") with { Networks = [new NetworkAttachment("back", default, ["dbg"])] };
        Task<ContainerController> starting = Machine.StartAsync(spec, Ct);
        await managers.AnswerAsync(Ct);
        ContainerController controller = await starting;
        TaskId id = controller.Container.Id;
        Assert.Equal([LocalManagers.AddressOf(1)], Machine.Machine.Networks[id].Addresses);
        Assert.Equal([LocalManagers.AddressOf(1)], Machine.Containers.Complete(controller.Container).Addresses);
        Assert.Equal(["dbg", id.ToString()[..12]], Assert.Single(managers.Asked).Networks[0].Aliases);

        await Machine.RestartAsync(isReboot: false);
        managers = new LocalManagers(Machine);
        Assert.Equal(id, Assert.Single(Machine.Containers.Attachments).Id);
        await managers.TellAsync("", Ct); // what the agent has stored
        Assert.Equal([LocalManagers.AddressOf(1)], Machine.Machine.Networks[id].Addresses);
        await Machine.Containers.WhenRunningAsync(Ct);
        Task stopping = LocalMachine.StopAsync(Machine.Containers.Find("debug").Value, Ct);
        await managers.AnswerAsync(Ct);
        await stopping;
        Assert.Empty(Machine.Containers.Attachments);
    }

    [Fact]
    public async Task Is_told_why_it_cannot_be_on_a_network_of_the_cluster_and_stays_where_it_is()
    {
        LocalManagers managers = new(Machine);
        ContainerController controller = await Machine.StartAsync(LocalMachine.Spec("debug"), Ct);
        Task<Result<StandaloneContainer>> connecting =
            Machine.Containers.ConnectAsync(controller, new NetworkAttachment("closed", default, []), default, Ct);
        await managers.RefuseAsync("network closed not manually attachable", Ct);
        Assert.Equal("network closed not manually attachable", (await Assert.ThrowsAsync<RuntimeException>(() => connecting)).Message);
        Assert.Empty(controller.Container.Spec.Networks);
        Assert.Empty(Machine.Containers.Attachments);

        connecting = Machine.Containers.ConnectAsync(controller, new NetworkAttachment("back", default, []), default, Ct);
        await managers.WhenAskedForAsync("back", Ct);
        await managers.TellAsync("", Ct);
        Assert.True((await connecting).IsOk);
        await controller.UntilAsync(static container => container.Status.Attached == container.Places, Ct);
        Assert.Equal([LocalManagers.AddressOf(1)], Machine.Machine.Networks[controller.Container.Id].Addresses);
        Assert.True(Machine.Containers.Disconnect(controller, "back").IsOk);
        await controller.UntilAsync(static container => container.Status.Attached == container.Places, Ct);
        Assert.Empty(Machine.Machine.Networks[controller.Container.Id].Addresses);
    }

    [Fact]
    public async Task A_rename_does_not_hide_the_refusal_of_a_network()
    {
        LocalManagers managers = new(Machine);
        ContainerController controller = await Machine.StartAsync(LocalMachine.Spec("debug"), Ct);
        for (int round = 0; round < 50; round++)
        {
            Task connecting = ConnectAsync(controller, "closed");
            await managers.WhenAskedForAsync("closed", Ct);
            controller.Rename($"debug{round}");
            await Task.Yield();
            await managers.TellAsync("not attachable", Ct);

            await Assert.ThrowsAsync<RuntimeException>(() => connecting);
            Assert.Empty(controller.Container.Spec.Networks);
        }
    }

    [Fact]
    public async Task Simultaneous_connects_each_get_their_own_answer()
    {
        LocalManagers managers = new(Machine);
        ContainerController controller = await Machine.StartAsync(LocalMachine.Spec("debug"), Ct);
        Task refused = ConnectAsync(controller, "closed");
        await managers.WhenAskedForAsync("closed", Ct);
        Task granted = ConnectAsync(controller, "back");

        Assert.Equal("closed", Assert.Single(Assert.Single(managers.Asked).Networks).Name);
        await managers.TellAsync("not attachable", Ct);
        await Assert.ThrowsAsync<RuntimeException>(() => refused);
        await managers.WhenAskedForAsync("back", Ct);
        await managers.TellAsync("", Ct);
        await granted;

        Assert.Equal("back", Assert.Single(controller.Container.Spec.Networks).Name);
    }

    private Task<Result<StandaloneContainer>> ConnectAsync(ContainerController controller, string network) =>
        Machine.Containers.ConnectAsync(controller, new NetworkAttachment(network, default, []), default, Ct);
}
