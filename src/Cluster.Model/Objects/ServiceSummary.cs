using Cluster.Model.Scaling;

namespace Cluster.Model.Objects;

/// <summary>What <c>service ls</c> shows of a service, and filters by.</summary>
public sealed record ServiceSummary(
    ServiceId Id, string Name, Labels Labels, States.ServiceMode Mode, int Replicas, ScalingPolicy? Scaling, int MaxReplicasPerNode, string Image,
    ValueList<PortSpec> Ports)
{
    /// <summary>See <see cref="JobOutcomes.Summary"/>.</summary>
    public string LastRun { get; init; } = "";

    public static ServiceSummary Of(ServiceRecord service) => new(
        service.Id, service.Spec.Name, service.Spec.Labels, service.Spec.Mode, service.Spec.Replicas, service.Spec.Scaling,
        service.Spec.Placement.MaxReplicasPerNode, service.Spec.Container.Image, service.AllPorts())
    {
        LastRun = JobOutcomes.Summary(service),
    };
}
