namespace Cluster.Compose.Sections;

/// <summary>
/// Services that others wait for until they have ended. In Compose nothing is started again that does not say so, in stacks all is: these have to be
/// as in Compose, or nobody could wait for them.
/// </summary>
internal static class EndingServices
{
    /// <param name="services">All of the stack.</param>
    /// <param name="sayRestart">The names of those that say themselves whether they are started again.</param>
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
