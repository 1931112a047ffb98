using Cluster.Model.Scaling;

namespace Cluster.Model.Objects;

public sealed record ServiceRecord
{
    public required ServiceId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required ServiceSpec Spec { get; init; }

    /// <summary>The store version at which <see cref="Spec"/> last changed; tasks are out of date when their template is not the service's.</summary>
    public ulong SpecVersion { get; init; }

    /// <summary>The revision of the spec. Scaling does not create a new revision.</summary>
    public RevisionStamp Revision { get; init; } = RevisionStamp.None;

    /// <summary>The template that new tasks get.</summary>
    public required TemplateId Template { get; init; }

    /// <summary>Set when the service is removed. The record is deleted once the last task is gone.</summary>
    public bool Removing { get; init; }

    /// <summary>
    /// The service's virtual IP on each of its networks, in their order. Empty with
    /// <see cref="States.EndpointMode.Dnsrr"/>.
    /// </summary>
    public ValueList<AttachedAddress> Addresses { get; init; } = [];

    /// <summary>
    /// The networks on which only its own stack finds the service by its short name, because another stack has that name
    /// there. Stored from <see cref="FeatureLevels.Fourth"/> on.
    /// </summary>
    public ValueList<NetworkId> PrivateNameOn { get; init; } = [];

    /// <summary>
    /// The service's routing mesh ports: those of the spec, with a port allocated where the spec gives none.
    /// </summary>
    public ValueList<PortSpec> PublishedPorts { get; init; } = [];

    /// <summary>The job's status. Null for long-running services.</summary>
    public JobStatus? Job { get; init; }

    public ScalingStatus Scaling { get; init; } = ScalingStatus.None;

    /// <summary>The spec that a rollback restores. Null before the first update.</summary>
    public ServiceSpec? PreviousSpec { get; init; }

    /// <summary>Null before the first update.</summary>
    public UpdateStatus? Update { get; init; }

    /// <summary>
    /// How a client of Docker's API last wrote the spec, for that API alone. Stored from <see cref="FeatureLevels.Third"/> on.
    /// </summary>
    public Labels ClientNotes { get; init; } = Labels.Empty;

    /// <summary>The store version at which such a client last sent the spec without a change; 0 if none did.</summary>
    public ulong RepeatedAt { get; init; }

    /// <summary>Null once tasks of <see cref="Template"/> may start.</summary>
    public DependencyGate? Gate { get; init; }

    /// <summary>
    /// Whether this is a migration whose spec a stack rollback has restored without running it. It counts as completed until its template changes.
    /// </summary>
    public bool IsRunSkipped { get; init; }

    /// <summary>Whether the service must have no tasks, because its stack has a <see cref="StackRecord.DataRollback"/>.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Null once the service has served a request, and for services that are not checked.</summary>
    public FirstResponseCheck? FirstResponse { get; init; }

    /// <summary>Returns the allocated ports where the managers have assigned numbers, and otherwise the requested ones.</summary>
    public ValueList<PortSpec> AllPorts() =>
        PublishedPorts.IsEmpty ? Spec.Ports : [.. PublishedPorts, .. Spec.Ports.Where(static port => port.Mode == States.PublishMode.Host)];
}
