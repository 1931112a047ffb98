using System.Net;
using Cluster.Agent.Networking;
using Cluster.Model.Ids;
using Cluster.Model.Parsing;
using Cluster.Network.Mesh;
using Cluster.UnitTests.Network;
using Xunit;

namespace Cluster.UnitTests.Exposure;

public sealed class PortGuardsTests
{
    private readonly PortGuards _guards = new();

    [Theory]
    [InlineData("8080:80", "")]
    [InlineData("127.0.0.1:8080:80", "8080 of 3 tasks: loopback")]
    [InlineData("eth1:8080:80 127.0.0.1:8080:80", "8080 of 3 tasks: on eth1, loopback")]
    [InlineData("eth1:8080-8081:80-81", "8080 8081 of 3 tasks: on eth1")]
    [InlineData("9090:80", "8080 of 3 tasks: ")]
    [InlineData("published=8080,target=80,mode=host", "8080 of 3 tasks: ")]
    [InlineData("", "8080 of 3 tasks: ")]
    public void Guards_a_port_that_is_no_longer_public(string ports, string expected)
    {
        _guards.Follow(TableOf("8080:80"));
        _guards.Follow(TableOf(ports));
        _guards.Follow(TableOf(ports));

        Assert.Equal(expected, string.Join("; ", _guards.Current.Select(Describe)));
    }

    [Fact]
    public void A_removed_port_is_closed_only_to_its_tasks_and_until_they_are_gone()
    {
        NetworkTable table = TableOf("");
        var successor = table.Tasks[0] with { Id = NetworkTables.Task(9) };
        _guards.Follow(TableOf("8080:80"));
        _guards.Follow(table with { Tasks = [.. table.Tasks, successor] });
        Assert.DoesNotContain(successor.Id, Assert.Single(_guards.Current).Tasks);

        _guards.Follow(table with { Tasks = [successor] });
        Assert.Empty(_guards.Current);
    }

    [Fact]
    public void A_rollback_opens_a_removed_port_again()
    {
        _guards.Follow(TableOf("8080:80"));
        _guards.Follow(TableOf(""));
        _guards.Follow(TableOf("8080:80"));

        Assert.Empty(_guards.Current);
    }

    [Fact]
    public void The_tasks_of_a_removed_service_may_finish_their_requests()
    {
        _guards.Follow(TableOf("8080:80"));
        _guards.Follow(TableOf("") with { Services = [] });

        Assert.Empty(_guards.Current);
    }

    [Fact]
    public void The_rules_spare_a_container_that_has_the_same_port_number()
    {
        NetworkTable table = TableOf("127.0.0.1:8080:80");
        Dictionary<TaskId, IPAddress> here = new()
        {
            [NetworkTables.Task(1)] = IPAddress.Parse("172.31.240.5"),
            [NetworkTables.Task(9)] = IPAddress.Parse("172.31.240.9"),
        };
        MeshRuleset ruleset = new(
            "cluster0",
            IPNetwork.Parse("172.31.240.0/20"),
            IPAddress.Parse("192.0.2.1"),
            new([2377], true),
            new NftablesBalancer()
        );
        _guards.Follow(table);

        string rules = ruleset.Render(RoutingMesh.Read(table, here, _guards.Current)!, ipv6: null);

        Assert.Contains(
            "proto-dst 8080 ct reply ip saddr { 172.31.240.5, 10.255.1.2, 10.255.1.3 } goto cl_flows_0",
            rules,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "cl_flows_0 {\n\t\tiif 0 ct original ip daddr 127.0.0.0/8 accept\n\t\treject with tcp reset\n",
            rules,
            StringComparison.Ordinal
        );
    }

    private static string Describe(PortGuard guard)
    {
        IEnumerable<string> open = guard
            .Restrictions.Select(static one => $"{one}")
            .Concat(guard.HasLoopback ? ["loopback"] : []);
        return $"{string.Join(' ', guard.Ports)} of {guard.Tasks.Count} tasks: {string.Join(", ", open)}";
    }

    private static NetworkTable TableOf(string ports)
    {
        NetworkTable table = NetworkTables.Sample();
        var specs = ports
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(static port => PortSyntax.Parse(port).Value);
        return table with { Services = [table.Services[0] with { PublishedPorts = [.. specs] }] };
    }
}
