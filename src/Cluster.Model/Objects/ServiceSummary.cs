using Cluster.Model.Scaling;

namespace Cluster.Model.Objects;

/// <summary>What <c>service ls</c> shows of a service, and filters by.</summary>
public sealed record ServiceSummary(
    ServiceId Id, string Name, Labels Labels, States.ServiceMode Mode, int Replicas, ScalingPolicy? Scaling, int MaxReplicasPerNode, string Image,
    ValueList<PortSpec> Ports)
{
    /// <summary>See <see cref="JobOutcomes.Summary"/>.</summary>
    public string LastRun { get; init; } = "";

    /// <summary>Why the tasks do not run the spec; otherwise empty.</summary>
    public string UpdateNote { get; init; } = "";

    /// <summary>The image that all tasks run while an update waits for a dependency; otherwise empty.</summary>
    public string RunningImage { get; init; } = "";

    public static ServiceSummary Of(ServiceRecord service) => new(
        service.Id, service.Spec.Name, service.Spec.Labels, service.Spec.Mode, service.Spec.Replicas, service.Spec.Scaling,
        service.Spec.Placement.MaxReplicasPerNode, service.Spec.Container.Image, service.AllPorts())
    {
        LastRun = JobOutcomes.Summary(service),
        UpdateNote = NoteOf(service),
        RunningImage = service is { Gate.Previous.IsNone: false, PreviousSpec: { } previous } ? previous.Container.Image : "",
    };

    private static string NoteOf(ServiceRecord service) => service switch
    {
        { IsHeld: true } => "stopped for a rollback with data",
        { IsRunSkipped: true } => "skipped by a rollback or clone",
        { Gate: { HasFailed: true, Previous.IsNone: true } gate } => $"not started: {gate.Dependency} failed",
        { Gate: { HasFailed: true } gate } => $"previous version: {gate.Dependency} failed",
        { Gate: { Dependency.Length: > 0, Previous.IsNone: true } gate } => $"waits for {gate.Dependency}",
        { Gate: { Dependency.Length: > 0 } gate } => $"previous version: update waits for {gate.Dependency}",
        { Update.State: States.UpdateState.Paused } => "update paused",
        _ => "",
    };
}
