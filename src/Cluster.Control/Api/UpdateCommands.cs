using Cluster.Control.Orchestrator;

namespace Cluster.Control.Api;

/// <summary>
/// Pauses, continues and aborts a service's update. The commands take no version, because the record changes all the
/// time during an update.
/// </summary>
public static class UpdateCommands
{
    private const string AbortedOnRequest = "rolled back: aborted on request";

    public static readonly RequestKind<ServiceRecord> Request =
        ServiceCommands.UpdateRequest with { Operation = "service.steer" };

    /// <summary>Pausing a paused update changes nothing.</summary>
    public static Result<ServiceRecord> Pause(WorkingTransaction transaction, ServiceId id)
    {
        Result<ServiceRecord> found = Find(transaction, id, "pause");
        if (found is not { IsOk: true, Value: { Update: { IsGoingOn: true } update } service }) return found;
        UpdateState state = update.State == UpdateState.Updating ? UpdateState.Paused : UpdateState.RollbackPaused;
        ServiceRecord paused = service with { Update = update with { State = state, Message = UpdateStatus.PausedOnRequest } };
        return ServiceCommands.Put(transaction, paused.Because(transaction, UpdateCause.User));
    }

    /// <summary>Resumes a paused update, or ends the pause of a trial's step. Otherwise nothing changes.</summary>
    public static Result<ServiceRecord> Continue(WorkingTransaction transaction, ServiceId id)
    {
        Result<ServiceRecord> found = Find(transaction, id, "continue");
        if (found is not { IsOk: true, Value: { Update: { } update } service }) return found;
        if (update.IsPaused)
            return ServiceCommands.Put(
                transaction, ServiceRevisions.Resume(transaction, service, "resumes after a pause"));
        return update.Trial is { ReachedAt.IsNone: false } trial
            ? ServiceCommands.Put(
                transaction, service with { Update = update with { Trial = trial with { ReachedAt = default } } })
            : service;
    }

    /// <summary>Rolls back an unfinished update. Unlike a second rollback, a second abort never goes forward.</summary>
    public static Result<ServiceRecord> Abort(WorkingTransaction transaction, ServiceId id)
    {
        Result<ServiceRecord> found = Find(transaction, id, "abort");
        if (found is not { IsOk: true, Value: { Update: { } update } service }) return found;
        string name = service.Spec.Name;
        if (update.State is UpdateState.RollbackStarted or UpdateState.RollbackPaused)
            return ClusterError.FailedPrecondition($"service {name} is already being rolled back");
        if (!update.CompletedAt.IsNone || service.PreviousSpec is not { } previous)
        {
            return ClusterError.FailedPrecondition(
                $"the update of service {name} has no spec to roll back to: "
                    + $"'cluster service update --pause {name}' stops it");
        }

        Result<ServiceSpec> accepted = ServiceChecks.Accept(transaction, previous);
        if (accepted.Error is { } error)
            return error with { Message = $"service {name} cannot roll back to its previous spec: {error.Message}" };
        ServiceRecord back = ServiceRevisions.RollBack(transaction, service, accepted.Value, previous: null, AbortedOnRequest);
        return ServiceCommands.Put(transaction, back.Because(transaction, UpdateCause.User));
    }

    private static Result<ServiceRecord> Find(StoreView view, ServiceId id, string verb) => view.GetService(id) switch
    {
        null or { Removing: true } => Lookup.NotFound("service", id.ToString()),
        { Update: { IsOpen: true } } service => service,
        var service => ClusterError.FailedPrecondition(
            $"service {service.Spec.Name} has no update to {verb}"
                + (verb == "abort" && service is { Update.State: UpdateState.Completed, PreviousSpec: not null }
                    ? $": the last one has completed, and 'cluster service rollback {service.Spec.Name}' undoes it"
                    : "")),
    };
}
