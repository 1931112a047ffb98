using Cluster.Control;
using Cluster.Control.Dispatcher;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Control;

/// <summary>A service that runs, and words for what its updates do to it.</summary>
public abstract class UpdateTests
{
    protected ControlScene Scene { get; } = new();

    protected ServiceId Web { get; set; }

    protected static ResourceRequirements Reserving(int cpus) => new() { Reservations = new(cpus * 1_000_000_000L, 0) };

    protected ServiceRecord Service => Scene.State.GetService(Web)!;

    protected List<TaskRecord> New() => [.. Scene.TasksOf(Web).Where(task => task.Template == Service.Template)];

    protected List<TaskRecord> Old() => [.. Scene.TasksOf(Web).Where(task => task.Template != Service.Template)];

    protected void Start(int replicas, UpdatePolicy policy, Func<ServiceSpec, ServiceSpec>? change = null)
    {
        Scene.AddNode();
        Web = Scene.AddService("web", replicas, spec => (change is null ? spec : change(spec)) with { Update = policy });
        Scene.AgentsObey();
        Scene.Advance(TimeSpan.FromMinutes(1));
    }

    protected void Finish()
    {
        for (int i = 0; i < 100 && Service.Update!.IsGoingOn; i++)
        {
            Scene.AgentsObey();
            Scene.Advance(TimeSpan.FromSeconds(1));
        }
    }

    protected void Fail(TaskRecord task, string error) =>
        Scene.Change(
            t => TaskStatusUpdates.Apply(t, task.NodeId, [new(task.Id, new TaskStatus { State = TaskState.Failed, Error = error, ExitCode = 1 })]));

    protected int Running() =>
        Scene.CurrentOf(Web).Count(task => task is { DesiredState: TaskState.Running, Status.State: TaskState.Running });

    /// <summary>Lets time pass until an update is over; no node can have the image.</summary>
    protected void Refuse(string image)
    {
        for (int i = 0; i < 1_000 && Service.Update!.IsGoingOn; i++)
        {
            Scene.Settle();
            foreach (TaskRecord task in Scene.TasksOf(Web).Where(task => ControlScene.AgentGoal(task) > task.Status.State))
            {
                if (Scene.State.GetTemplate(task.Template)!.Container.Image == image) Scene.Report(task, TaskState.Rejected, "No such image");
                else Scene.Report(task, ControlScene.AgentGoal(task));
            }

            Scene.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
