using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Compose;

/// <summary>What containers may do of what their node can.</summary>
public sealed class PrivilegeSectionTests
{
    private readonly ComposeDirectory _directory = new();

    [Fact]
    public void Reads_what_monitoring_agents_ask_for()
    {
        ServiceSpec agent = Only("""
            services:
              agent:
                image: a
                privileged: true
                pid: host
                ipc: host
                security_opt: ["no-new-privileges:true", "apparmor:unconfined"]
                devices: [/dev/kmsg, {source: /dev/fuse, permissions: r}]
                mem_limit: 64m
                memswap_limit: 96m
            """);
        Privileges expected = new()
        {
            HasAll = true, HasHostProcesses = true, HasHostIpc = true, NoNewPrivileges = true, Devices = ["/dev/kmsg", "/dev/fuse:/dev/fuse:r"],
            AppArmorProfile = Privileges.NoAppArmorProfile,
        };
        Assert.Equal(expected, agent.Container.Privileges);
        Assert.Equal(32 << 20, agent.Resources.SwapBytes);
    }

    [Theory]
    [InlineData("gpus: all", "nvidia.com/gpu=all")]
    [InlineData("deploy: {resources: {reservations: {devices: [{device_ids: ['3'], capabilities: [gpu]}]}}}", "nvidia.com/gpu=3")]
    [InlineData("deploy: {resources: {reservations: {devices: [{driver: cdi, device_ids: [acme.com/fpga=a]}]}}}", "acme.com/fpga=a")]
    public void Names_devices_as_the_device_interface_does(string keys, string devices) =>
        Assert.Equal(devices.Split(' '), Only($"services: {{web: {{image: a, {keys}}}}}").Container.Privileges.Devices);

    [Fact]
    public void A_count_of_GPUs_is_a_reservation_and_names_no_device()
    {
        ServiceSpec web = Only(
            "services: {web: {image: a, deploy: {resources: {reservations: {devices: [{driver: nvidia, count: 2, capabilities: [gpu]}]}}}}}");

        Assert.Empty(web.Container.Privileges.Devices);
        GenericResource reserved = Assert.Single(web.Resources.Generic);
        Assert.Equal(("nvidia.com/gpu", 2), (reserved.Kind, reserved.Count));
    }

    private ServiceSpec Only(string text) => Assert.Single(_directory.Stack(text).Services);
}
