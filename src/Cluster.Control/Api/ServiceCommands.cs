using Cluster.Control.Allocation;
using Cluster.Control.Orchestration;
using Cluster.Model.Hashing;

namespace Cluster.Control.Commands;

/// <summary>What the API's calls on services do. A refused command has written nothing.</summary>
public static class ServiceCommands
{
    public static readonly RequestKind<ServiceRecord> CreateRequest = new(
        "service.create", s => s.Id.Value, (view, id) => Find(view, id, "was created by this request and removed since"));
    public static readonly RequestKind<ServiceRecord> UpdateRequest = new(
        "service.update", s => s.Id.Value, (view, id) => Find(view, id, "was removed since"));
    public static readonly RequestKind<ServiceRecord> RollbackRequest = UpdateRequest with { Operation = "service.rollback" };
    public static readonly RequestKind<ServiceId> RemoveRequest = new("service.remove", id => id.Value, (_, id) => new ServiceId(id));

    public static Result<ServiceRecord> Create(WorkingTransaction transaction, ServiceSpec spec, IIdSource ids)
    {
        Result<ServiceSpec> accepted = ServiceChecks.Accept(transaction, spec);
        if (accepted.Refusal is { } refusal) return refusal;
        if (transaction.FindServiceByName(spec.Name) is not null)
            return Refusal.AlreadyExists($"name conflicts with an existing object: service {spec.Name} already exists");
        ServiceId id = new(ids.Next());
        return Put(transaction, JobRuns.Follow(transaction, before: null, new ServiceRecord
        {
            Id = id,
            Spec = accepted.Value,
            SpecVersion = transaction.NextVersion,
            Revision = new RevisionStamp(1, transaction.Now, transaction.Actor),
            Template = TaskTemplates.IdOf(accepted.Value),
        }));
    }

    /// <summary>
    /// Changes anything but name and mode. The same spec writes nothing, but lets an update that has paused go on. <paramref name="version"/> is the
    /// service's version that the new spec was made from.
    /// </summary>
    public static Result<ServiceRecord> Update(WorkingTransaction transaction, ServiceId id, ulong version, ServiceSpec spec)
    {
        Result<ServiceRecord> found = FindPresent(transaction, id, version);
        if (!found.IsOk) return found;
        ServiceRecord service = found.Value;
        if (spec.Name != service.Spec.Name) return Refusal.Unsupported("renaming services is not supported; create a new one and remove this one");
        if (spec.Mode != service.Spec.Mode) return Refusal.Unsupported("service mode change is not allowed; remove the service and create it anew");
        Result<ServiceSpec> accepted = ServiceChecks.Accept(transaction, spec);
        if (accepted.Refusal is { } refusal) return refusal;
        if (accepted.Value != service.Spec) return Put(transaction, ServiceRevisions.Change(transaction, service, accepted.Value));
        return service.Update is { IsPaused: true }
            ? Put(transaction, ServiceRevisions.Resume(transaction, service, "goes on after a pause"))
            : service;
    }

    /// <summary>Back to the spec before the last change, by the rollback policy; again: forward to the one that was left.</summary>
    /// <param name="transaction">Takes the change.</param>
    /// <param name="id">Of the service.</param>
    /// <param name="version">The one that the caller has seen.</param>
    /// <param name="revision">To this one instead, with as many tasks as there are now; 0: the last.</param>
    public static Result<ServiceRecord> Rollback(WorkingTransaction transaction, ServiceId id, ulong version, int revision = 0)
    {
        Result<ServiceRecord> found = FindPresent(transaction, id, version);
        if (!found.IsOk) return found;
        ServiceRecord service = found.Value;
        if (service.Spec.Mode.IsJob())
            return Refusal.Unsupported($"service {service.Spec.Name} is a job: it cannot go back; change it, and it runs again");
        ServiceSpec? previous = service.PreviousSpec;
        if (revision != 0)
            previous = transaction.GetRevision(new(id.Value, revision)) is { } kept
                ? kept.Services[0] with { Replicas = service.Spec.Replicas }
                : null;
        if (previous is null && revision != 0)
            return Refusal.NotFound(
                $"service {service.Spec.Name} has no revision {revision} to go back to: "
                + $"'cluster service history {service.Spec.Name}' shows what there is");
        if (previous is null)
        {
            string reason = service.Update is null
                ? "it has not been changed since it was created"
                : "it has been rolled back already, because its update failed";
            return Refusal.FailedPrecondition($"service {service.Spec.Name} has no previous spec to go back to: {reason}");
        }

        Result<ServiceSpec> accepted = ServiceChecks.Accept(transaction, previous);
        if (accepted.Refusal is { } refusal)
            return refusal with { Message = $"service {service.Spec.Name} cannot go back to its previous spec: {refusal.Message}" };
        return Put(transaction, ServiceRevisions.RollBack(transaction, service, accepted.Value, service.Spec, "rolled back on request"));
    }

    /// <summary>
    /// The row stays, marked as being removed, until the last task is gone; the name is free at once, and so are addresses and ports. Repeating is no
    /// error.
    /// </summary>
    public static Result<ServiceId> Remove(WorkingTransaction transaction, ServiceId id) => Remove(transaction, id, isWithOthers: false);

    /// <param name="isWithOthers">Those that depend on it go too, before it, and find it until then.</param>
    internal static Result<ServiceId> Remove(WorkingTransaction transaction, ServiceId id, bool isWithOthers)
    {
        if (transaction.GetService(id) is not { } service) return Lookup.NotFound("service", id.ToString());
        if (service.Removing) return id;
        if (!isWithOthers || !Dependencies.AreOn(transaction, service))
            service = ServiceEndpoints.Release(transaction, service, new TransactionWriter(transaction));
        transaction.Put(service with { Removing = true });
        return id;
    }

    internal static Refusal OutOfSequence(string noun, string name, ulong present, ulong given) => new(
        RefusalKind.OutOfSequence,
        $"update out of sequence: {noun} {name} is at version {present}, the change was made from version {given}; "
            + "read it again and repeat the change");

    private static Result<ServiceRecord> FindPresent(StoreView view, ServiceId id, ulong version)
    {
        if (view.GetService(id) is not { } service) return Lookup.NotFound("service", id.ToString());
        if (service.Removing) return Refusal.FailedPrecondition($"service {service.Spec.Name} is being removed and cannot be changed");
        return service.Meta.Version == version ? service : OutOfSequence("service", service.Spec.Name, service.Meta.Version, version);
    }

    /// <summary>With the template of its new tasks, and the addresses and ports that its spec asks for; refused when it cannot have those.</summary>
    private static Result<ServiceRecord> Put(WorkingTransaction transaction, ServiceRecord service)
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
        view.GetService(new ServiceId(id)) is { } service ? service : Refusal.NotFound($"service {new ServiceId(id)} {otherwise}");
}
