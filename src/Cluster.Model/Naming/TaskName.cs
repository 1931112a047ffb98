using System.Globalization;

namespace Cluster.Model.Naming;

/// <summary>Names of tasks: <c>service.slot.id</c>, for global services <c>service.node.id</c>, as in Swarm.</summary>
public static class TaskName
{
    public static string Of(string serviceName, TaskRecord task) => Of(serviceName, task.Slot, task.SlotNode, task.Id);

    public static string Of(string serviceName, int slot, NodeId slotNode, TaskId taskId) => $"{Short(serviceName, slot, slotNode)}.{taskId}";

    /// <summary>Returns the name without the task id, which all tasks of a slot share.</summary>
    public static string Short(string serviceName, int slot, NodeId slotNode) =>
        $"{serviceName}.{(slotNode.IsNone ? slot.ToString(CultureInfo.InvariantCulture) : slotNode.ToString())}";

    /// <summary>The labels of a task's container, with those by which Docker's clients find its service.</summary>
    public static Labels ContainerLabels(
        Labels own, NodeId node, ServiceId service, string serviceName, TaskId task, string name) => Labels.From(
    [
        .. own.Items,
        new("com.docker.swarm.node.id", node.ToString()),
        new("com.docker.swarm.service.id", service.ToString()),
        new("com.docker.swarm.service.name", serviceName),
        new("com.docker.swarm.task.id", task.ToString()),
        new("com.docker.swarm.task.name", name),
    ]);
}
