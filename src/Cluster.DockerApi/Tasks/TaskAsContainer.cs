using Cluster.Api.V1;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using StandaloneSpec = Cluster.Model.Specs.StandaloneSpec;
using TaskState = Cluster.Model.States.TaskState;
using TaskStatus = Cluster.Model.Objects.TaskStatus;
using TaskTemplate = Cluster.Model.Objects.TaskTemplate;

namespace Cluster.DockerApi.Tasks;

/// <summary>
/// Presents a task as a container on its machine, so that clients see tasks and standalone containers alike.
/// </summary>
internal static class TaskAsContainer
{
    public static LocalContainer Of(TaskRecord task, TaskTemplate template, ServiceRecord service)
    {
        string name = TaskName.Of(service.Spec.Name, task);
        StandaloneSpec spec = new()
        {
            Name = name,
            Container = template.Container with
            {
                Labels = TaskName.ContainerLabels(
                    template.Container.Labels, task.NodeId, task.ServiceId, service.Spec.Name, task.Id, name),
            },
            Resources = template.Resources,
            LogDriver = template.LogDriver,
            Network = template.Network,
            Networks = template.Networks,
            Ports =
                [.. task.HostPorts.Select(static port => new Model.Specs.LocalPort(port.Protocol, port.TargetPort, port.PublishedPort, default))],
            IsInteractive = template.Container.OpenStdin,
        };
        return new LocalContainer
        {
            Id = task.Id.ToString(),
            Task = true,
            Spec = spec.ToProto(),
            ImageDigest = ImageReference.Parse(template.Container.Image) is { IsOk: true, Value.Digest: { } digest } ? digest : "",
            CreatedAtTicks = task.Meta.CreatedAt.Ticks,
            Status = StatusOf(task.Status, template),
            NetworkAddresses = { task.Addresses.Select(static address => address.ToProto()) },
        };
    }

    /// <summary>Managers store only one timestamp: that of the last change.</summary>
    private static LocalContainerStatus StatusOf(TaskStatus status, TaskTemplate template) => new()
    {
        State = status.State switch
        {
            TaskState.Running => LocalContainerState.Running,
            < TaskState.Running => LocalContainerState.Created,
            _ => LocalContainerState.Exited,
        },
        StartedAtTicks = status.State == TaskState.Running ? status.Since.Ticks : 0,
        FinishedAtTicks = status.State.IsTerminal() ? status.Since.Ticks : 0,
        ExitCode = status.ExitCode ?? 0,
        Error = status.Error,
        Pid = status.Pid,
        Health = HealthOf(status, template) is { } health ? new LocalHealth { State = health } : null,
    };

    /// <summary>Returns null if the task has no health check, as far as the managers know.</summary>
    private static LocalHealthState? HealthOf(TaskStatus status, TaskTemplate template) => status switch
    {
        { IsUnhealthy: true } => LocalHealthState.Unhealthy,
        { Cause: Model.Health.TaskCause.NotReady } => LocalHealthState.Starting,
            { State: TaskState.Running, Cause: Model.Health.TaskCause.Healthy } => LocalHealthState.Healthy,
        { State: TaskState.Starting } when template.Container.HealthCheck is not null => LocalHealthState.Starting,
        _ => null,
    };
}
