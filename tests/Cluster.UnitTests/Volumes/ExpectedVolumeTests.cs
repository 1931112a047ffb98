using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Agent;
using Cluster.UnitTests.Agent;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>The agent runs a task only on the data that its assignment names.</summary>
public sealed class ExpectedVolumeTests
{
    private static readonly VolumeIdentity Expected = new(Id: 7, Generation: 20);

    private readonly AgentScenario _scenario = AgentScenario.Connected();
    private VolumeIdentity? _found;

    public ExpectedVolumeTests() => _scenario.Machine.FindVolume = _ => _found;

    [Theory]
    [InlineData(0, 0, "volume db is missing")]
    [InlineData(7, 19, "is older than")]
    [InlineData(8, 20, "is a different volume")]
    public void A_task_waits_until_its_data_appears(uint id, long generation, string reason)
    {
        _found = id == 0 ? null : new VolumeIdentity(id, generation);
        Assign(TaskState.Running);

        Assert.Equal(TaskState.Accepted, _scenario.Reported(1));
        Assert.Null(_scenario.ContainerState(1));
        Assert.Equal("waiting for volume db", _scenario.Status(1).Message);
        string error = _scenario.Status(1).Error;
        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.Contains("cluster volume adopt", error, StringComparison.Ordinal);
        Assert.Contains("cluster service update --release-volumes", error, StringComparison.Ordinal);

        _found = Expected.Next(0);
        _scenario.Run(5);
        Assert.Equal(TaskState.Running, _scenario.Reported(1));
        Assert.Empty(_scenario.Status(1).Error);
    }

    [Fact]
    public void A_prepared_task_does_not_start_after_its_data_was_lost()
    {
        _found = Expected;
        Assign(TaskState.Ready);
        _found = null;

        _scenario.Manager.Desire(AssignmentBuilder.Id(1), TaskState.Running);
        _scenario.Run(60);
        Assert.Equal(TaskState.Ready, _scenario.Reported(1));
        Assert.Empty(_scenario.Machine.Starts);
    }

    [Fact]
    public void A_waiting_task_can_be_shut_down()
    {
        Assign(TaskState.Running);

        _scenario.Manager.Desire(AssignmentBuilder.Id(1), TaskState.Shutdown);
        _scenario.Run(1);
        Assert.Equal(TaskState.Shutdown, _scenario.Reported(1));
    }

    private void Assign(TaskState desired) =>
        _scenario.AssignAndRun(
            new AssignmentBuilder(1).Desired(desired).Build() with
            {
                Volumes = [new ExpectedVolume("db", Expected)],
            },
            seconds: 300
        );
}
