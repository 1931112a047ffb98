using Cluster.Model.Objects;
using Cluster.Model.States;

namespace Cluster.DockerFormat;

/// <summary>A task as <c>inspect</c> shows it, in the shape of Docker's API.</summary>
public static class TaskJson
{
    public static JsonObject Of(TaskRecord task, TaskTemplate? template)
    {
        // On its node, a task is the container with the same id. Clients take the id as the sign that they can use it.
        bool hasStarted = task.Status.Pid > 0 || task.Status.State is >= TaskState.Running and not TaskState.Rejected;
        string containerId = hasStarted && !task.NodeId.IsNone ? task.Id.ToString() : "";
        JsonObject container = new() { ["ContainerID"] = containerId, ["PID"] = task.Status.Pid };
        if (task.Status.ExitCode is { } code) container["ExitCode"] = code;
        JsonObject json = new()
        {
            ["ID"] = task.Id.ToString(),
            ["Version"] = new JsonObject { ["Index"] = task.Meta.Version },
            ["CreatedAt"] = JsonText.Of(task.Meta.CreatedAt),
            ["UpdatedAt"] = JsonText.Of(task.Meta.UpdatedAt),
            ["ServiceID"] = task.ServiceId.ToString(),
            ["NodeID"] = (task.NodeId.IsNone ? task.SlotNode : task.NodeId).ToString(),
            ["TemplateID"] = task.Template.ToString(),
            ["Status"] = new JsonObject
            {
                ["Timestamp"] = JsonText.Of(task.Status.Since),
                ["State"] = task.Status.State.ToString().ToLowerInvariant(),
                ["Message"] = task.Status.Message,
                ["Err"] = task.Status.Error,
                ["ContainerStatus"] = container,
                ["PortStatus"] = new JsonObject { ["Ports"] = new JsonArray([.. task.HostPorts.Select(Port)]) },
            },
            ["DesiredState"] = task.ShownDesiredState.ToString().ToLowerInvariant(),
        };
        if (!task.Status.DrainingSince.IsNone) json["DrainingSince"] = JsonText.Of(task.Status.DrainingSince);
        if (task.SlotNode.IsNone) json["Slot"] = task.Slot;
        GenericResourceJson.AddTo(json, task.Generic);
        if (!task.StartAfter.IsNone) json["StartAfter"] = JsonText.Of(task.StartAfter);
        if (template is not null) json["Spec"] = SpecOf(template);
        return json;
    }

    public static JsonObject SpecOf(TaskTemplate template) => TemplateJson.Of(
        template.Container, template.Resources, template.Network, template.Networks, template.LogDriver, template.ForceUpdate);

    private static JsonNode Port(HostPort port) => new JsonObject
    {
        ["Protocol"] = PortSyntax.Name(port.Protocol),
        ["TargetPort"] = port.TargetPort,
        ["PublishedPort"] = port.PublishedPort,
        ["PublishMode"] = "host",
    };
}
