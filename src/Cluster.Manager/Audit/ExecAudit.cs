using Cluster.Manager.Authorization;
using Cluster.Model.Audit;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.Audit;

/// <summary>Describes access to containers and volumes for the audit trail. Variables and input are not recorded.</summary>
internal static class ExecAudit
{
    public static void RecordExec(
        this AuditTrail audit,
        Caller caller,
        StoreView view,
        TaskRecord task,
        V1.ExecStart start
    )
    {
        if (start.ListProcesses && start.ForwardPort == 0 && start.Signal.Length == 0)
        {
            return;
        }

        string command = AuditText.OfCommand(start.Command);
        (string action, string detail) = start switch
        {
            { ForwardPort: > 0 } => ("port-forward", $"port {start.ForwardPort}"),
            { Signal.Length: > 0 } => ("kill", $"signal {start.Signal}"),
            { User.Length: > 0 } => ("exec", $"as {start.User}: {command}"),
            _ => ("exec", command),
        };
        audit.Record(caller, AuditKind.Exec, action, TargetOf(view, task), detail);
    }

    /// <summary>Records the attachment to a one-off task.</summary>
    public static void RecordAttach(this AuditTrail audit, Caller caller, StoreView view, TaskRecord task)
    {
        Model.Specs.ContainerSpec? container = view.GetTemplate(task.Template)?.Container;
        string command = container is null ? "" : AuditText.OfCommand(container.Command.Concat(container.Args));
        string detail =
            $"one-off task of service {container?.OneOff?.Service}: {(command.Length > 0 ? command : "the image's command")}";
        audit.Record(caller, AuditKind.Exec, "attach", TargetOf(view, task), detail);
    }

    public static void RecordVolume(this AuditTrail audit, Caller caller, NodeRecord node, V1.VolumeRequest request)
    {
        if (request.Action == V1.VolumeAction.List)
        {
            return;
        }

        string[] details =
        [
            Field("snapshot", request.Snapshot),
            Field("path", request.Path),
            Field("to", request.NewVolume),
        ];
        foreach (string place in Volumes.VolumeAccess.PlacesOf(request))
        {
            audit.Record(
                caller,
                AuditKind.Exec,
                $"volume.{request.Action.ToString().ToLowerInvariant()}",
                $"{Describe(place, request)} on {node.Spec.Name}",
                string.Join(", ", details.Where(static detail => detail.Length > 0))
            );
        }
    }

    private static string Describe(string place, V1.VolumeRequest request)
    {
        if (request.Action == V1.VolumeAction.Deliver)
        {
            return $"path {request.Path}";
        }

        return Path.IsPathRooted(place) ? $"path {place}" : $"volume {place}";
    }

    private static string Field(string name, string value) => value.Length == 0 ? "" : $"{name} {value}";

    private static string TargetOf(StoreView view, TaskRecord task)
    {
        string service = view.GetService(task.ServiceId)?.Spec.Name ?? task.ServiceId.ToString();
        return $"task {TaskName.Of(service, task)} on {view.GetNode(task.NodeId)?.Spec.Name ?? task.NodeId.ToString()}";
    }
}
