using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using ServiceSpec = Cluster.Api.V1.ServiceSpec;

namespace Cluster.Api.Calls;

/// <summary>
/// Changes a service's spec, retrying on concurrent changes. Each method returns the resulting service.
/// </summary>
public static class ServiceChange
{
    /// <param name="daemon">A connection to any manager.</param>
    /// <param name="name">A service's name, id or id prefix.</param>
    /// <param name="change">Applied to the newest spec, possibly more than once. Returns null if nothing has to
    /// change.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <param name="releasesVolumes">Whether tasks that wait for the node with their volumes start elsewhere, without
    /// the data.</param>
    public static Task<Service> UpdateAsync(
        ClusterConnection daemon, string name, Func<Model.Specs.ServiceSpec, Model.Specs.ServiceSpec?> change, CancellationToken ct,
        bool releasesVolumes = false) =>
        NewestVersion.ChangeAsync(async () =>
        {
            Service service = (await daemon.GetServiceAsync(name, ct)).Service;
            if (change(service.Spec.ToModel()) is not { } spec) return service;
            UpdateServiceRequest request =
                new() { ServiceId = service.Id, Version = service.Meta.Version, Spec = spec.ToProto(), ReleaseVolumes = releasesVolumes };
            request.RemoveReadiness = service.Spec.Container.Readiness is not null && spec.Container.Readiness is null;
            request.RemoveMemberSettings = true;
            request.KnowsPortRestrictions = true;
            UpdateServiceResponse response = await daemon.ChangeAsync(
                id => daemon.Control.UpdateServiceAsync(new UpdateServiceRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
            await daemon.RemarkAsync(response.Warnings, response.Notes);
            return response.Service;
        });

    public static Task<Service> ScaleAsync(ClusterConnection daemon, string name, int replicas, CancellationToken ct) => UpdateAsync(
        daemon,
        name,
        spec =>
        {
            if (spec.Mode.IsGlobal())
                throw ClusterError.Invalid($"service {name} is global: it has one task on each node and cannot be scaled").ToRpcException();

            // An unchanged spec would resume a paused update, which the user has not asked for.
            return spec.Replicas == replicas ? null : spec with { Replicas = replicas };
        },
        ct);

    /// <summary>Pauses, continues or aborts the service's update. Reports warnings as <see cref="RollBackAsync"/> does.</summary>
    public static async Task<Service> SteerAsync(
        ClusterConnection daemon, string name, UpdateAction action, CancellationToken ct, List<string>? warnings = null)
    {
        string service = (await daemon.GetServiceAsync(name, ct)).Service.Id;
        SteerUpdateResponse response = await daemon.ChangeAsync(
            id => daemon.Control.SteerUpdateAsync(
                new SteerUpdateRequest { RequestId = id, ServiceId = service, Action = action }, daemon.Soon(ct)),
            ct);
        warnings?.AddRange(response.Warnings);
        await daemon.RemarkAsync(response.Warnings, []);
        return response.Service;
    }

    /// <summary>
    /// Rolls back only from the spec that the caller saw. Otherwise two concurrent rollbacks would cancel each other.
    /// </summary>
    /// <param name="daemon">A connection to any manager.</param>
    /// <param name="name">A service's name, id or id prefix.</param>
    /// <param name="revision">The revision to restore; 0 selects the previous one.</param>
    /// <param name="ct">Cancels the operation.</param>
    /// <param name="warnings">Receives the managers' warnings, for a caller whose connection prints none.</param>
    public static Task<Service> RollBackAsync(
        ClusterConnection daemon, string name, int revision, CancellationToken ct, List<string>? warnings = null)
    {
        ServiceSpec? seen = null;
        return NewestVersion.ChangeAsync(async () =>
        {
            Service service = (await daemon.GetServiceAsync(name, ct)).Service;
            if (seen?.Scaling is not null) seen.Replicas = service.Spec.Replicas; // the scaler may have changed it
            if (seen is not null && !seen.Equals(service.Spec)) throw ChangedMeanwhile(name, service.Update).ToRpcException();
            seen = service.Spec;
            RollbackServiceRequest request = new() { ServiceId = service.Id, Version = service.Meta.Version, Revision = revision };
            RollbackServiceResponse response = await daemon.ChangeAsync(
                id => daemon.Control.RollbackServiceAsync(new RollbackServiceRequest(request) { RequestId = id }, daemon.Soon(ct)), ct);
            warnings?.AddRange(response.Warnings);
            await daemon.RemarkAsync(response.Warnings, []);
            return response.Service;
        });
    }

    private static ClusterError ChangedMeanwhile(string name, V1.UpdateStatus? update) => ClusterError.FailedPrecondition(
        update is { State: V1.UpdateState.RollbackStarted }
            ? $"service {name} has just begun to roll back ({update.Message}): 'cluster service history {name}' shows to which revision"
            : $"service {name} was changed by another user at the same time: check it first, then roll back again if you still want to");
}
