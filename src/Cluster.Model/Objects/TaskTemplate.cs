namespace Cluster.Model.Objects;

/// <summary>
/// The fields whose change requires a new container. A template is stored once and referenced by every task created
/// from it. Its id is the hash of its content, so equal templates share one record, which is deleted with the last
/// service or task that references it.
/// </summary>
public sealed record TaskTemplate
{
    public required TemplateId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required ContainerSpec Container { get; init; }

    public ResourceRequirements Resources { get; init; } = new();

    public NetworkMode Network { get; init; } = NetworkMode.Bridge;

    public ValueList<PortSpec> Ports { get; init; } = [];

    public LogDriver? LogDriver { get; init; }

    public long ForceUpdate { get; init; }

    public ValueList<NetworkAttachment> Networks { get; init; } = [];
}
