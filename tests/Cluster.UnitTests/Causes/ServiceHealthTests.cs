using Cluster.Control;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Causes;

public sealed class ServiceHealthTests
{
    private readonly ControlScene _scene = new();
    private readonly NodeId _node;

    public ServiceHealthTests() => _node = _scene.AddNode();

    /// <summary>Each word is a task: its state, or the cause with which it runs.</summary>
    [Theory]
    [InlineData("", HealthState.Finished, ServiceCondition.NoTasks)]
    [InlineData("Starting Starting", HealthState.Starting, ServiceCondition.Starting)]
    [InlineData("Running Starting", HealthState.Starting, ServiceCondition.Starting)]
    [InlineData("Running Healthy", HealthState.Ready, ServiceCondition.Running)]
    [InlineData("Running Complete", HealthState.Ready, ServiceCondition.Running)]
    [InlineData("Running Failed", HealthState.Degraded, ServiceCondition.Degraded)]
    [InlineData("Running NotReady", HealthState.Degraded, ServiceCondition.Degraded)]
    [InlineData("Running Unhealthy", HealthState.Degraded, ServiceCondition.Degraded)]
    [InlineData("NotReady AwaitingRestart", HealthState.Down, ServiceCondition.NotRunning)]
    [InlineData("Rejected Starting", HealthState.Down, ServiceCondition.NotRunning)]
    [InlineData("Failed Failed", HealthState.Down, ServiceCondition.NotRunning)]
    [InlineData("Complete Complete", HealthState.Finished, ServiceCondition.Completed)]
    public void Judges_a_service(string tasks, HealthState state, ServiceCondition condition) =>
        Assert.Equal((state, condition), Judge(Add(tasks)));

    [Theory]
    [InlineData("Running", HealthState.Starting, ServiceCondition.JobRunning)]
    [InlineData("Failed", HealthState.Down, ServiceCondition.JobFailed)]
    [InlineData("Complete", HealthState.Finished, ServiceCondition.Completed)]
    public void Judges_a_job(string tasks, HealthState state, ServiceCondition condition) =>
        Assert.Equal((state, condition), Judge(Add(tasks, ServiceMode.ReplicatedJob)));

    [Fact]
    public void A_task_on_a_node_that_is_down_does_not_count()
    {
        ServiceId web = Add("Running");
        _scene.SetState(_node, NodeState.Down);

        Assert.Equal("down: node w is down", _scene.State.HealthOf(_scene.State.GetService(web)!).Describe());
    }

    private ServiceId Add(string tasks, ServiceMode mode = ServiceMode.Replicated)
    {
        string[] words = tasks.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        ServiceId id = _scene.AddService("web", words.Length, spec => spec with { Mode = mode, Restart = new()
                {
                    Condition = RestartCondition.OnFailure,
                } });
        _scene.Settle();
        foreach ((TaskRecord task, string word) in _scene.CurrentOf(id).Zip(words))
        {
            if (Enum.TryParse(word, out TaskState state))
            {
                _scene.Report(task, state);
            }
            else
            {
                _scene.Report(task, Enum.Parse<TaskCause>(word));
            }
        }

        _scene.Settle();
        return id;
    }

    private (HealthState, ServiceCondition) Judge(ServiceId id)
    {
        ServiceHealth health = _scene.State.HealthOf(_scene.State.GetService(id)!);
        return (health.State, health.Condition);
    }
}
