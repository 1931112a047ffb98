namespace Cluster.Model.Specs;

/// <summary>
/// A dependency on another service. The dependent service waits for it before starting or updating, and stops first
/// when both are removed.
/// </summary>
/// <param name="Service">The other service's name. A dependency on a service that does not exist is ignored.</param>
public sealed record ServiceDependency(string Service, DependencyCondition Condition)
{
    /// <summary>
    /// Returns the chain of service names from a service to a direct or transitive dependency, or null if there is
    /// none. A chain to the service's own name is a cycle.
    /// </summary>
    public static IReadOnlyList<string>? WayTo(string name, ServiceSpec from, Func<string, ServiceSpec?> find)
    {
        Dictionary<string, string> before = new(StringComparer.Ordinal);
        Queue<ServiceSpec> open = new([from]);
        while (!before.ContainsKey(name))
        {
            if (!open.TryDequeue(out ServiceSpec? next)) return null;
            foreach (ServiceDependency dependency in next.DependsOn)
                if (before.TryAdd(dependency.Service, next.Name) && find(dependency.Service) is { } found) open.Enqueue(found);
        }

        List<string> way = [name];
        do way.Add(before[way[^1]]);
        while (way[^1] != from.Name);
        way.Reverse();
        return way;
    }
}
