using Cluster.Control.Allocator;
using Cluster.Control.Orchestrator;
using Cluster.Control.Routes;
using Cluster.Control.StackOperations;
using Cluster.Control.StackSnapshots;
using Cluster.Control.Volumes;
using Cluster.Model.Hashing;
using Cluster.Model.Scaling;

namespace Cluster.Control.Api;

/// <summary>Implements the API's commands on services. A command that fails writes nothing.</summary>
public static class ServiceCommands
{
    public static readonly RequestKind<ServiceRecord> CreateRequest = new(
        "service.create", s => s.Id.Value, (view, id) => Find(view, id, "was created by this request and has since been removed"));
    public static readonly RequestKind<ServiceRecord> UpdateRequest = new(
        "service.update", s => s.Id.Value, (view, id) => Find(view, id, "has since been removed"));
    public static readonly RequestKind<ServiceRecord> RollbackRequest = UpdateRequest with { Operation = "service.rollback" };
    public static readonly RequestKind<ServiceId> RemoveRequest = new("service.remove", id => id.Value, (_, id) => new ServiceId(id));

    public static Result<ServiceRecord> Create(WorkingTransaction transaction, ServiceSpec spec, IIdSource ids)
    {
        Result<ServiceSpec> accepted = ServiceChecks.Accept(transaction, spec);
        return accepted.IsOk ? Add(transaction, accepted.Value, () => new ServiceId(ids.Next())) : accepted.Error!;
    }

    /// <summary>Stores a new service whose spec has been accepted.</summary>
    internal static Result<ServiceRecord> Add(WorkingTransaction transaction, ServiceSpec spec, Func<ServiceId> newId)
    {
        if (transaction.FindServiceByName(spec.Name) is not null)
            return ClusterError.AlreadyExists($"name conflicts with an existing object: service {spec.Name} already exists");
        if (StackLocks.Refuse(transaction, spec) is { } held) return held;
        ServiceRecord created = new()
        {
            Id = newId(),
            Spec = spec,
            SpecVersion = transaction.NextVersion,
            Revision = RevisionStamps.Of(transaction, 1),
            Template = TaskTemplates.IdOf(spec),
        };
        created = created with
        {
            Gate = DependencyGates.Close(transaction, created, previous: default),
            FirstResponse = FirstResponseLoop.Applies(transaction, created) ? new() : null,
        };
        return Put(transaction, JobRuns.Follow(transaction, before: null, created));
    }

    /// <summary>
    /// Changes anything but name and mode. An unchanged spec writes nothing, except that it resumes an update that a
    /// failure has paused. <paramref name="version"/> is the service version on which the new spec is based.
    /// </summary>
    /// <param name="transaction">Receives the change.</param>
    /// <param name="id">The service's id.</param>
    /// <param name="version">The version that the caller has seen.</param>
    /// <param name="spec">The new spec.</param>
    /// <param name="releasesVolumes">Whether tasks that wait for the node with their data start without it. The data
    /// stays on that node.</param>
    public static Result<ServiceRecord> Update(
        WorkingTransaction transaction, ServiceId id, ulong version, ServiceSpec spec, bool releasesVolumes)
    {
        if (!releasesVolumes) return Update(transaction, id, version, spec);
        Result<ServiceRecord> found = FindPresent(transaction, id, version);
        if (!found.IsOk) return found;
        Result<IReadOnlyList<VolumeClaim>> released = VolumeRelease.Find(transaction, found.Value);
        if (released.Error is { } error) return error;
        Result<ServiceRecord> updated = Update(transaction, id, version, spec);
        if (updated.IsOk) VolumeRelease.Apply(transaction, released.Value);
        return updated;
    }

    /// <summary>Updates the service without releasing volumes.</summary>
    public static Result<ServiceRecord> Update(WorkingTransaction transaction, ServiceId id, ulong version, ServiceSpec spec)
    {
        Result<ServiceRecord> found = FindPresent(transaction, id, version);
        if (!found.IsOk) return found;
        ServiceRecord service = found.Value;
        if (StackLocks.Refuse(transaction, spec) is { } joinsHeldStack) return joinsHeldStack;
        if (spec.Name != service.Spec.Name)
            return ClusterError.Unsupported("renaming services is not supported; create a new one and remove this one");
        if (spec.Mode != service.Spec.Mode)
            return ClusterError.Unsupported("service mode change is not allowed; remove the service and create it again");
        Result<ServiceSpec> accepted = ServiceChecks.Accept(transaction, spec);
        if (accepted.Error is { } error) return error;
        if (StatedChoices.AreOnlyDifference(transaction, service.Spec, accepted.Value))
        {
            transaction.Put(service with { Spec = accepted.Value, SpecVersion = transaction.NextVersion });
            service = transaction.GetService(id)!;
        }

        if (accepted.Value != service.Spec) return Put(transaction, ServiceRevisions.Change(transaction, service, accepted.Value));
        return service.Update is { IsPaused: true, IsPausedOnRequest: false }
            ? Put(transaction, ServiceRevisions.Resume(transaction, service, "resumes after a pause"))
            : service;
    }

    /// <summary>
    /// Rolls back to the last good spec, following the rollback policy. A second rollback returns to the spec that was
    /// left, unless that spec failed.
    /// </summary>
    /// <param name="transaction">Receives the change.</param>
    /// <param name="id">The service's id.</param>
    /// <param name="version">The version that the caller has seen.</param>
    /// <param name="revision">The revision to restore instead, keeping the current replica count; 0 selects the last
    /// good spec.</param>
    public static Result<ServiceRecord> Rollback(WorkingTransaction transaction, ServiceId id, ulong version, int revision = 0)
    {
        Result<ServiceRecord> found = FindPresent(transaction, id, version);
        if (!found.IsOk) return found;
        ServiceRecord service = found.Value;
        if (service.Spec.Mode.IsJob())
            return ClusterError.Unsupported($"service {service.Spec.Name} is a job: it cannot be rolled back; update it to run it again");
        ServiceSpec? previous = service.PreviousSpec;
        if (revision != 0)
            previous = transaction.GetRevision(new(id.Value, revision)) is { } kept
                ? kept.Services[0] with { Replicas = service.Spec.Replicas }
                : null;
        if (previous is null && revision != 0)
            return ClusterError.NotFound(
                $"service {service.Spec.Name} has no revision {revision} to roll back to: "
                + $"'cluster service history {service.Spec.Name}' lists its revisions");
        if (previous is null)
        {
            string reason = service.Update is null
                ? "it has not been changed since it was created"
                : "it has already been rolled back, because its update failed";
            return ClusterError.FailedPrecondition($"service {service.Spec.Name} has no previous spec to roll back to: {reason}");
        }

        Result<ServiceSpec> accepted =
            ServiceChecks.Accept(transaction, ScalingPolicy.WithNearest(previous, service.Spec.Replicas));
        if (accepted.Error is { } error)
            return error with { Message = $"service {service.Spec.Name} cannot roll back to its previous spec: {error.Message}" };
        ServiceSpec? left = ServiceRevisions.FindReturn(service, previous);
        ServiceRecord back = ServiceRevisions.RollBack(transaction, service, accepted.Value, left, "rolled back on request");
        return Put(transaction, back.Because(transaction, UpdateCause.User));
    }

    /// <summary>
    /// Marks the service as being removed; its record stays until the last task is gone. Its name, addresses and ports
    /// are free at once. Repeating the command is not an error.
    /// </summary>
    public static Result<ServiceId> Remove(WorkingTransaction transaction, ServiceId id) => Remove(transaction, id, isWithOthers: false);

    /// <param name="isWithOthers">Whether its dependents are removed too. They go first and can reach the service until
    /// then.</param>
    internal static Result<ServiceId> Remove(WorkingTransaction transaction, ServiceId id, bool isWithOthers)
    {
        if (transaction.GetService(id) is not { } service) return Lookup.NotFound("service", id.ToString());
        if (service.Removing) return id;
        if (!isWithOthers && TraefikChecks.Removal(transaction, [service]) is { } exposed) return exposed;
        if (!isWithOthers || !Dependencies.AreOn(transaction, service))
            service = ServiceEndpoints.Release(transaction, service, new TransactionWriter(transaction));
        transaction.Put(service with { Removing = true });
        RegistryCommands.ForgetService(transaction, service.Spec.Name, new TransactionWriter(transaction));
        return id;
    }

    internal static ClusterError OutOfSequence(string noun, string name, ulong present, ulong given) => new(
        ErrorKind.OutOfSequence,
        $"update out of sequence: {noun} {name} is at version {present}, the change was made from version {given}; "
            + "read it again and repeat the change");

    private static Result<ServiceRecord> FindPresent(StoreView view, ServiceId id, ulong version)
    {
        if (view.GetService(id) is not { } service) return Lookup.NotFound("service", id.ToString());
        if (service.Removing)
            return ClusterError.FailedPrecondition($"service {service.Spec.Name} is being removed and cannot be changed")
                .With(ErrorReasons.BeingRemoved);
        if (service.Spec.Container.OneOff is not null) return ServiceChecks.OneOffIsFixed(service.Spec);
        if (StackLocks.Refuse(view, service.Spec) is { } held) return held;
        return SpecVersions.HasSeen(view, service.Meta, Math.Max(service.SpecVersion, service.RepeatedAt), version)
            ? service
            : OutOfSequence("service", service.Spec.Name, service.Meta.Version, version);
    }

    /// <summary>
    /// Stores the service with the template for its new tasks and the addresses and ports that its spec requests. Fails
    /// if those are unavailable.
    /// </summary>
    internal static Result<ServiceRecord> Put(WorkingTransaction transaction, ServiceRecord service)
    {
        Result<ServiceRecord> equipped = ServiceEndpoints.Allocate(transaction, service, new TransactionWriter(transaction));
        if (!equipped.IsOk) return equipped;
        if (transaction.GetTemplate(service.Template) is null) transaction.Put(TaskTemplates.From(service.Spec));
        if (transaction.GetService(service.Id) is { } before)
            RevisionHistory.Keep(transaction, before, service, new TransactionWriter(transaction));
        transaction.Put(equipped.Value);
        return transaction.GetService(service.Id)!;
    }

    private static Result<ServiceRecord> Find(StoreView view, UInt128 id, string otherwise) =>
        view.GetService(new ServiceId(id)) is { } service ? service : ClusterError.NotFound($"service {new ServiceId(id)} {otherwise}");
}
