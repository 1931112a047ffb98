using Cluster.Model.Routes;
using Cluster.Model.Scaling;

namespace Cluster.Model.Specs;

/// <summary>The user's configuration of a service.</summary>
public sealed record ServiceSpec
{
    /// <summary>A DNS label of up to 63 characters; unique.</summary>
    public required string Name { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    public ServiceMode Mode { get; init; } = ServiceMode.Replicated;

    /// <summary>For a job, the number of tasks that must succeed in a run.</summary>
    public int Replicas { get; init; } = 1;

    /// <summary>Null if the replica count is fixed.</summary>
    public ScalingPolicy? Scaling { get; init; }

    /// <summary>The number of tasks of a replicated job that run at the same time; 0 means all.</summary>
    public int MaxConcurrent { get; init; }

    /// <summary>Only jobs have a schedule. Without one, a job runs when it is created or changed.</summary>
    public JobSchedule? Schedule { get; init; }

    public ValueList<ServiceDependency> DependsOn { get; init; } = [];

    public required ContainerSpec Container { get; init; }

    public ResourceRequirements Resources { get; init; } = new();

    public RestartPolicy Restart { get; init; } = new();

    public Placement Placement { get; init; } = new();

    public MemberPolicy Members { get; init; } = new();

    public NetworkMode Network { get; init; } = NetworkMode.Bridge;

    public ValueList<PortSpec> Ports { get; init; } = [];

    public ValueList<RouteSpec> Routes { get; init; } = [];

    public LogDriver? LogDriver { get; init; }

    /// <summary>Incremented to replace all tasks without any other change.</summary>
    public long ForceUpdate { get; init; }

    /// <summary>The overlay networks that the containers attach to, in addition to the node's bridge.</summary>
    public ValueList<NetworkAttachment> Networks { get; init; } = [];

    /// <summary>Whether the service's name resolves to a virtual IP or to its tasks' addresses.</summary>
    public EndpointMode EndpointMode { get; init; } = EndpointMode.Vip;

    public UpdatePolicy Update { get; init; } = new();

    /// <summary>The policy for rolling back to the previous spec.</summary>
    public UpdatePolicy Rollback { get; init; } = new();

    /// <summary>Returns the spec with the other's replica count and limit on unavailable members. Neither makes a new version.</summary>
    public ServiceSpec WithLimitsOf(ServiceSpec other) =>
        this with { Replicas = other.Replicas, Members = Members with { MaxUnavailable = other.Members.MaxUnavailable } };

    /// <summary>Returns the spec with another image, which is not resolved yet.</summary>
    public ServiceSpec WithImage(string image) =>
        this with { Container = Container with { Image = image }, Placement = Placement with { Platforms = [] } };

    /// <summary>
    /// Returns the spec with its images pinned, and its placement limited to the platforms of the container's image.
    /// </summary>
    public ServiceSpec WithImages(IReadOnlyDictionary<string, PinnedImage> pins) => this with
    {
        Container = Container.WithImages(pins),
        Placement = pins.GetValueOrDefault(Container.Image) is { } own ? Placement with { Platforms = own.Platforms } : Placement,
    };
}
