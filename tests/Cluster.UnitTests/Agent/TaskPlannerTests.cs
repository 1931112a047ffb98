using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class TaskPlannerTests
{
    private const string Weak = """{"defaultAction": "SCMP_ACT_ERRNO", "syscalls": [{"names": ["read", "mount"], "action": "SCMP_ACT_ALLOW"}]}""";

    private static readonly AgentCoreOptions Node = new() { NodeId = new NodeId(9), Os = "linux", Architecture = "arm64" };

    /// <summary>Whoever asks: a manager's word is not enough.</summary>
    [Fact]
    public void Refuses_what_the_node_does_not_allow()
    {
        const string Refusal = "this node does not allow containers privileged";
        Assert.StartsWith(Refusal + ": start its clusterd", RefusalOf(Node, new() { IsUnconfined = true }), StringComparison.Ordinal);
        Assert.StartsWith(
            Refusal + ", and the service's seccomp profile allows mount, which the default one forbids: start its clusterd",
            RefusalOf(Node, new() { SeccompProfile = Weak }), StringComparison.Ordinal);
        Assert.Null(RefusalOf(Node with { Allowed = ["privileged"] }, new() { SeccompProfile = Weak }));
        Assert.Null(RefusalOf(Node, new() { SeccompProfile = Weak.Replace("mount", "write", StringComparison.Ordinal) }));
    }

    [Fact]
    public void Stops_as_the_service_says_now()
    {
        TaskAssignment task = new AssignmentBuilder(5)
            .With(container => container with { StopSignal = "SIGINT", StopGracePeriod = TimeSpan.FromSeconds(2) }).Build();
        Assert.Equal(new StopOptions("SIGINT", TimeSpan.FromSeconds(2)), TaskPlanner.Stop(task));
        Assert.Equal(ConnectionDrain.DefaultPeriod, ConnectionDrain.PeriodOf(task));
        TaskAssignment changed = task with { StopPeriods = new(TimeSpan.FromMinutes(1), TimeSpan.FromSeconds(20)) };
        Assert.Equal(new StopOptions("SIGINT", TimeSpan.FromMinutes(1)), TaskPlanner.Stop(changed));
        Assert.Equal(TimeSpan.FromSeconds(20), ConnectionDrain.PeriodOf(changed));
        Assert.Equal(StopOptions.DefaultGrace, TaskPlanner.Stop(task with { StopPeriods = new(null, null) }).Grace);
    }

    private static string? RefusalOf(AgentCoreOptions node, Privileges privileges)
    {
        TaskAssignment task = new AssignmentBuilder(5).Build();
        ContainerSpec container = task.Template.Container with { Privileges = privileges };
        return TaskPlanner.Plan(node, task with { Template = task.Template with { Container = container } }).Error?.Message;
    }
}
