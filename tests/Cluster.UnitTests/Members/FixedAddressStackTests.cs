using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Model.Addresses;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Members;

/// <summary><c>ipv4_address</c> in stack files, also in those that released versions deployed without it.</summary>
public sealed class FixedAddressStackTests
{
    private readonly MemberScene _scene = new();

    [Fact]
    public void The_virtual_ip_of_an_earlier_service_does_not_take_the_address()
    {
        Assert.Empty(Deploy(StackOf("10.9.0.0/24", "", "10.9.0.2")).Warnings);
        Assert.Equal("10.9.0.2", AddressOf("app_s1"));
    }

    [Fact]
    public void Two_services_with_one_address_are_refused()
    {
        StackSpec stack = StackOf("10.9.0.0/24", "10.9.0.7", "10.9.0.7");
        string error = _scene
            .Control.Refuses(tx => StackCommands.Deploy(tx, stack, prune: false, _scene.Control.Ids))
            .Message;
        Assert.Contains("it is reserved for app_s0.1", error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_network_without_a_subnet_still_deploys_with_a_warning()
    {
        string warning = Assert.Single(Deploy(StackOf("", "172.20.0.5")).Warnings);
        Assert.Contains(
            "ipv4_address has no effect: network app_net was created without a subnet",
            warning,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_running_stack_whose_address_was_given_away_still_deploys_with_a_warning()
    {
        Deploy(StackOf("10.9.0.0/24", "", ""));
        string before = AddressOf("app_s1");

        string warning = Assert.Single(Deploy(StackOf("10.9.0.0/24", "", "10.9.0.2")).Warnings);

        Assert.Contains(
            "10.9.0.2 is not free: it is the virtual IP of service app_s0",
            warning,
            StringComparison.Ordinal
        );
        Assert.Equal(before, AddressOf("app_s1"));
    }

    private static StackSpec StackOf(string subnet, params string[] addresses)
    {
        Labels labels = Labels.Empty.With(StackRecord.Label, "app");
        return new()
        {
            Name = "app",
            Networks =
            [
                new()
                {
                    Name = "app_net",
                    Labels = labels,
                    Subnet = subnet.Length > 0 ? Subnet.Parse(subnet) : default,
                },
            ],
            Services = [.. addresses.Select(ServiceOf)],
        };

        ServiceSpec ServiceOf(string address, int number) =>
            new()
            {
                Name = $"app_s{number}",
                Labels = labels,
                Container = new() { Image = "lab/web:1" },
                Networks =
                [
                    new("app_net", default, [])
                    {
                        Address = address.Length > 0 ? NetworkAddress.Parse(address) : default,
                    },
                ],
            };
    }

    private DeployRemarks Deploy(StackSpec stack)
    {
        StackDeployment deployment = _scene.Control.Do(tx =>
            StackCommands.Deploy(tx, stack, prune: false, _scene.Control.Ids)
        );
        DeployRemarks remarks = DeployRemarks.Of(_scene.Control.State, stack, deployment, seesAll: true);
        _scene.Run(30);
        return remarks;
    }

    private string AddressOf(string service) =>
        _scene.AddressesOf(_scene.Control.State.FindServiceByName(service)!.Id).Single().ToString();
}
