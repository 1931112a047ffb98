using Cluster.Client.Explanations;
using Cluster.Model.Objects;
using Cluster.Model.States;

namespace Cluster.Client.Services;

/// <summary>Decides whether an update is reaching the outcome that the user waits for. Pure.</summary>
/// <param name="isForward">Whether an update was started rather than a rollback.</param>
/// <param name="revisions">The service's revisions, oldest first.</param>
internal sealed class UpdateOutcome(bool isForward, IReadOnlyList<Revision> revisions)
{
    private bool _isForward = isForward;
    private bool _hasSaid;

    /// <summary>The message to show, or null if there is nothing new.</summary>
    public string? Notice { get; private set; }

    /// <exception cref="CliException">A dependency has failed, or the update has paused or has ended where it began.</exception>
    public void Look(ServiceRecord service)
    {
        (string name, Notice) = (service.Spec.Name, null);

        // With a rollback as its failure action, the update still has to get there.
        if (service is { Gate: { HasFailed: true } gate, Update: null or { State: not UpdateState.Updating } })
            throw new CliException(GateText.DescribeFailure(service, gate));
        switch (service.Update)
        {
            case { State: UpdateState.Paused or UpdateState.RollbackPaused } update:
                string what = update.State == UpdateState.Paused ? "update" : "rollback";
                string resume = update.IsPausedOnRequest ? $"--continue {name}" : name;
                throw new CliException($"the {what} of service {name} has {update.Message}. "
                    + $"'cluster service update {resume}' resumes it, {DescribeReturn(service)}");
            case { State: UpdateState.RollbackCompleted } update when _isForward:
                throw new CliException($"the update of service {name} was {update.Message}");
            case { State: UpdateState.RollbackStarted } update when _isForward && !_hasSaid:
                (_hasSaid, Notice) = (true, update.Message);
                break;
            case { State: UpdateState.Updating }:
                (_isForward, _hasSaid) = (true, false);
                break;
        }
    }

    private string DescribeReturn(ServiceRecord service)
    {
        string name = service.Spec.Name;
        if (service.PreviousSpec is not { } previous) return $"'cluster service history {name}' lists its revisions";
        Revision? revision = revisions.LastOrDefault(one => one.Services[0] with { Replicas = previous.Replicas } == previous);
        return $"'cluster service rollback {name}' rolls it back" + (revision is null ? "" : $" to revision {revision.Key.Number}, which ran last");
    }
}
