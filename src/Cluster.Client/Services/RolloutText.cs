using Cluster.Client.Explanations;
using Cluster.Model.Health;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.Client.Services;

/// <summary>Says why a service does not reach its goal, and what to do.</summary>
internal static class RolloutText
{
    public static async Task<string> DescribeAsync(DaemonConnection daemon, Rollout rollout, CancellationToken ct)
    {
        ServiceRecord service = rollout.Service;
        string name = service.Spec.Name;
        return rollout.Stage switch
        {
            RolloutStage.Removed => $"service {name} was removed in the meantime",
            RolloutStage.DependencyFailed => GateText.DescribeFailure(service, service.Gate!),
            RolloutStage.UpdateFailed or RolloutStage.PausedOnRequest => await DescribePauseAsync(daemon, service, ct),
            RolloutStage.RollingBack or RolloutStage.RolledBack => $"the update of service {name} was {rollout.Reason}",
            RolloutStage.NoResponse =>
                $"service {name} runs, but {rollout.Reason}: check the port of its route and 'cluster service logs {name}'",
            RolloutStage.GivenUp => DescribeEnd(service.Spec, rollout.GivenUp!),
            RolloutStage.NoNode => $"service {name}: {rollout.Reason}; 'cluster status' shows why",
            _ => $"service {name}: {rollout.Reason}; 'cluster service history {name}' lists its revisions",
        };
    }

    private static async Task<string> DescribePauseAsync(
        DaemonConnection daemon,
        ServiceRecord service,
        CancellationToken ct
    )
    {
        string name = service.Spec.Name;
        UpdateStatus update = service.Update!;
        string resume = update.IsPausedOnRequest ? $"--resume {name}" : name;
        string text =
            $"the {(update.IsRollback ? "rollback" : "update")} of service {name} has {update.Message}. "
            + $"'cluster service update {resume}' resumes it";
        if (service.PreviousSpec is not { } previous)
        {
            return $"{text}, 'cluster service history {name}' lists its revisions";
        }

        IReadOnlyList<Revision> revisions = (await daemon.ListRevisionsAsync(service.Id.ToString(), ct)).Revisions;
        Revision? last = revisions.LastOrDefault(one =>
            one.Services[0] with { Replicas = previous.Replicas } == previous
        );
        string target = last is null ? "" : $" to revision {last.Key.Number}, which ran last";
        return $"{text}, 'cluster service rollback {name}' rolls it back{target}";
    }

    private static string DescribeEnd(ServiceSpec service, TaskRecord ended)
    {
        string task = TaskName.Short(service.Name, ended.Slot, ended.SlotNode);
        string state = ended.Status.State.ToString().ToLowerInvariant();
        string error = ended.Status.Error.Length > 0 ? $": {ended.Status.Error}" : "";
        string again = service.Mode.IsJob()
            ? $", and 'cluster service update --force {service.Name}' runs it again"
            : "";
        return $"task {task} has ended ({state}) and is not restarted{error}; "
            + $"'cluster service logs {service.Name}' may show why{again}";
    }
}
