namespace Cluster.Compose.Sections;

/// <summary>
/// Adjusts the restart policy of services whose completion other services wait for. Compose restarts nothing by
/// default, whereas stacks restart everything. These services must behave as in Compose, or they would never complete.
/// A job gets a few quick retries, since its database may still be starting, and then ends the deployment.
/// </summary>
internal static class RunToCompletionServices
{
    private static readonly RestartPolicy OfJobs = new() { Condition = RestartCondition.OnFailure, MaxAttempts = 2, Delay = TimeSpan.FromSeconds(3) };

    /// <param name="services">All services of the stack.</param>
    /// <param name="sayRestart">The names of the services that set their own restart policy.</param>
    public static IEnumerable<ServiceSpec> Apply(IReadOnlyList<ServiceSpec> services, IReadOnlySet<string> sayRestart)
    {
        HashSet<string> ending = services.SelectMany(service => service.DependsOn)
            .Where(dependency => dependency.Condition == DependencyCondition.Completed && !sayRestart.Contains(dependency.Service))
            .Select(dependency => dependency.Service).ToHashSet(StringComparer.Ordinal);
        return services.Select(service => service switch
        {
            _ when !ending.Contains(service.Name) => service,
            { Mode: ServiceMode.Replicated } => service with { Restart = new RestartPolicy { Condition = RestartCondition.None } },
            { Mode: ServiceMode.ReplicatedJob or ServiceMode.GlobalJob, Schedule: null } => service with { Restart = OfJobs },
            _ => service,
        });
    }
}
