using Cluster.Agent.Networking;
using Cluster.Agent.Paths;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class EndpointFilterTests
{
    [Theory]
    [InlineData("Good Unknown Failed Unreachable", "1 2", false)]
    [InlineData("Unreachable Unreachable", "1 2", true)]
    [InlineData("Failed Unreachable Failed", "1 3", false)]
    [InlineData("SmallPacketsOnly Unreachable", "1", true)]
    [InlineData("Recovering Unreachable", "1", false)]
    [InlineData("Good Lossy", "1", false)]
    [InlineData("Good Ejected", "1", false)]
    [InlineData("Ejected Unreachable", "1", false)]
    [InlineData("Good Lossy Recovering Unreachable", "1 2 3", false)]
    public void Keeps_the_tasks_that_are_reached_best(string reaches, string used, bool isCutOff)
    {
        TaskReach[] reach = [.. reaches.Split(' ').Select(Enum.Parse<TaskReach>)];
        NetworkTable table = new([], [], [.. Enumerable.Range(1, reach.Length).Select(Task)]);

        var result = EndpointFilter.Apply(table, task => reach[task.Slot - 1]);

        IEnumerable<TaskEndpoint> active = result.Table.Tasks.Where(static task => task.TakesConnections);
        Assert.Equal(used, string.Join(' ', active.Select(static task => task.Slot)));
        Assert.Equal(isCutOff, !result.CutOff.IsEmpty);
    }

    [Fact]
    public void A_task_for_routes_alone_does_not_replace_the_last_one_of_a_virtual_ip()
    {
        NetworkTable table = new([], [], [Task(1), Task(2) with { TakesConnections = false, IsOnlyRouted = true }]);

        Assert.Equal(table, Without(1));
        Assert.False(Without(2).Tasks[1].IsOnlyRouted);

        NetworkTable Without(int slot) =>
            EndpointFilter.Apply(table, task => task.Slot == slot ? TaskReach.Unreachable : TaskReach.Good).Table;
    }

    [Fact]
    public void The_proxy_keeps_a_task_that_it_has_ejected()
    {
        NetworkTable table = new([], [], [Task(1), Task(2)]);

        var result = EndpointFilter.Apply(table, static task => task.Slot == 1 ? TaskReach.Ejected : TaskReach.Good);

        Assert.Equal([Task(1) with { TakesConnections = false, IsOnlyRouted = true }, Task(2)], result.Table.Tasks);
    }

    [Fact]
    public void Many_ejections_of_one_service_do_not_hide_those_of_another()
    {
        TaskEndpoint other = Task(101) with { ServiceId = new ServiceId(2) };
        NetworkTable table = new([], [], [.. Enumerable.Range(1, 100).Select(Task), other]);
        PathMonitor monitor = new(token: 1, static (_, _) => true);
        monitor.UseTable(table, default);

        monitor.EjectedTasks = table.Tasks.Skip(1).Select(static task => task.Id).ToHashSet();

        Assert.Equal([Task(2).Id, other.Id], monitor.ReportedEjections);
    }

    private static TaskEndpoint Task(int slot) =>
        new()
        {
            Id = new TaskId((UInt128)slot),
            ServiceId = new ServiceId(1),
            Slot = slot,
            NodeId = new NodeId((UInt128)slot),
            NodeAddress = default,
            TakesConnections = true,
        };
}
