namespace Cluster.Model.Specs;

/// <summary>How long a container may take to stop. The periods can change while it runs.</summary>
/// <param name="Grace">See <see cref="ContainerSpec.StopGracePeriod"/>.</param>
/// <param name="Drain">See <see cref="ContainerSpec.DrainPeriod"/>.</param>
public sealed record StopPeriods(TimeSpan? Grace, TimeSpan? Drain)
{
    /// <summary>How long a task without a drain period of its own may drain while it finishes requests.</summary>
    public static readonly TimeSpan MaxDefaultDrain = TimeSpan.FromMinutes(2);

    public static StopPeriods Of(ContainerSpec container) => new(container.StopGracePeriod, container.DrainPeriod);
}
