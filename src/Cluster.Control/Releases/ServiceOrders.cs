using Cluster.Control.Api;
using Cluster.Control.Import;
using Cluster.Control.Production;
using Cluster.Control.Routes;

namespace Cluster.Control.Releases;

/// <summary>A client's requests for single services, with the checks and the releases that a whole deployment gets.</summary>
/// <param name="notes">How a Docker client wrote the spec. Null for all other clients.</param>
public sealed class ServiceOrders(WorkingTransaction transaction, Labels? notes, IIdSource ids)
{
    /// <inheritdoc cref="DeployOrder.IsImport"/>
    public bool IsImport { get; init; }

    private bool IsDocker => notes is not null;

    public Result<ServiceRecord> Create(ServiceSpec spec) =>
        Write(spec, present: null, () => ServiceCommands.Create(transaction, spec, ids));

    /// <summary>See <see cref="ServiceCommands.Update(WorkingTransaction, ServiceId, ulong, ServiceSpec, bool)"/>.</summary>
    public Result<ServiceRecord> Update(ServiceId id, ulong version, ServiceSpec spec, bool releasesVolumes = false)
    {
        // Docker's client builds the spec from the Compose file, which does not know what an import has added.
        if (IsDocker && spec.Labels.Get(StackRecord.Label) is { } stack)
        {
            spec = ImportedMounts.Keep(transaction, stack, spec);
        }

        return Write(spec, transaction.GetService(id)?.Spec, () =>
            ServiceCommands.Update(transaction, id, version, spec, releasesVolumes)
        );
    }

    public Result<ServiceId> Remove(ServiceId id) =>
        ServiceReleases.Record(transaction, IsDocker ? transaction.GetService(id)?.Spec : null, IsDocker, ids, () =>
            ServiceCommands.Remove(transaction, id)
        );

    private Result<ServiceRecord> Write(ServiceSpec spec, ServiceSpec? present, Func<Result<ServiceRecord>> command)
    {
        if (!IsImport && DataDeclarations.Check(transaction, spec) is { } undeclared)
        {
            return undeclared;
        }

        bool isSame = present is not null && RolloutGoal.IsSameVersion(present, spec);
        return !isSame && OpenRoutes.MayClose(transaction, spec) ? OpenRoutes.Keep(transaction, Release) : Release();

        Result<ServiceRecord> Release() =>
            ServiceReleases.Record(transaction, spec, IsDocker, ids, () =>
                ServiceNotes.With(transaction, notes, command)
            );
    }
}
