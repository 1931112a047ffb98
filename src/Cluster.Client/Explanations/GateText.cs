using Cluster.Model.Objects;
using Grpc.Core;
using TaskState = Cluster.Model.States.TaskState;

namespace Cluster.Client.Explanations;

/// <summary>Explains what a service's new version waits for, and shows the log of a dependency that failed.</summary>
internal static class GateText
{
    public const string Skipped = "was not run, because rollbacks and clones do not repeat migrations";

    /// <summary>Returns the lines of <c>explain</c>.</summary>
    public static async Task<IReadOnlyList<string>> TellAsync(
        DaemonConnection daemon,
        ServiceRecord service,
        CancellationToken ct
    )
    {
        if (service.IsHeld && service.Spec.Labels.Get(StackRecord.Label) is { } stack)
        {
            return [$"it is stopped for a rollback with data: 'cluster explain {stack}' shows details"];
        }

        if (service.IsRunSkipped)
        {
            return
            [
                $"its current version {Skipped}",
                $"  'cluster service update --force {service.Spec.Name}' runs it",
            ];
        }

        IReadOnlyList<string> log = await TellFailedAsync(daemon, service, ct);
        if (service.Gate is not { Dependency.Length: > 0 } gate)
        {
            return log;
        }

        List<string> lines =
        [
            gate.HasFailed
                ? $"its new version does not start, because {gate.DescribeFailure()}"
                : $"its new version waits for {gate.Dependency}",
        ];
        if (!gate.Previous.IsNone)
        {
            lines.Add("  until then all its tasks, also added ones, run the previous version");
        }

        lines.Add(
            gate.HasFailed ? $"  {Advice(service, gate)}" : $"  'cluster explain {gate.Dependency}' shows details"
        );
        return [.. lines, .. log];
    }

    /// <summary>Returns the error of a command that waits for the service.</summary>
    public static string DescribeFailure(ServiceRecord service, DependencyGate gate)
    {
        string effect = gate.Previous.IsNone ? "was not started" : "keeps its previous version";
        return $"service {service.Spec.Name} {effect}, because {gate.DescribeFailure()}; {Advice(service, gate)}";
    }

    /// <summary>Returns the last log lines of the dependency that has stopped the service's latest change, if any.</summary>
    public static async Task<IReadOnlyList<string>> TellFailedAsync(
        DaemonConnection daemon,
        ServiceRecord service,
        CancellationToken ct
    )
    {
        if (DependencyGate.FindFailed(service) is not { } name)
        {
            return [];
        }

        try
        {
            string id = (await daemon.GetServiceAsync(name, ct)).Service.Id;
            TaskRecord? failed = (await daemon.ListTasksAsync(id, "", ct))
                .Where(static task => task.Status.State is TaskState.Failed or TaskState.Rejected)
                .MaxBy(static task => task.Meta.CreatedVersion);
            return failed is { Status.State: TaskState.Failed }
                ? await LastLines.TellAsync(daemon, name, failed, ct)
                : [];
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // The dependency has been removed since.
            return [];
        }
    }

    private static string Advice(ServiceRecord service, DependencyGate gate) =>
        service.Spec.Labels.Get(StackRecord.Label) is null
            ? $"'cluster service update --force {gate.Dependency}' runs it again"
            : $"deploying the stack again runs {gate.Dependency} again";
}
