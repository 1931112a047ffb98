namespace Cluster.Compose.Sections;

/// <summary>
/// Adjusts the restart policy of services whose completion other services wait for. Compose restarts nothing by
/// default, whereas stacks restart everything. These services must behave as in Compose, or they would never complete.
/// </summary>
internal static class RunToCompletionServices
{
    /// <param name="services">All services of the stack.</param>
    /// <param name="sayRestart">The names of the services that set their own restart policy.</param>
    public static IEnumerable<ServiceSpec> Apply(IReadOnlyList<ServiceSpec> services, IReadOnlySet<string> sayRestart)
    {
        HashSet<string> ending = services.SelectMany(service => service.DependsOn)
            .Where(dependency => dependency.Condition == DependencyCondition.Completed && !sayRestart.Contains(dependency.Service))
            .Select(dependency => dependency.Service).ToHashSet(StringComparer.Ordinal);
        return services.Select(service => service.Mode == ServiceMode.Replicated && ending.Contains(service.Name)
            ? service with { Restart = new RestartPolicy { Condition = RestartCondition.None } }
            : service);
    }
}
