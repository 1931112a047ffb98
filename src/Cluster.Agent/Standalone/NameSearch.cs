namespace Cluster.Agent.Standalone;

/// <summary>Finds an object on this machine by name, id or id prefix.</summary>
internal static class NameSearch
{
    /// <param name="missing">The error message if there is no match.</param>
    public static Result<T> Find<T>(IReadOnlyList<T> all, string name, Func<T, string> nameOf, Func<T, string> idOf, string missing)
        where T : class
    {
        if (all.FirstOrDefault(one => nameOf(one) == name || idOf(one) == name) is { } exact) return exact;
        T[] some = [.. all.Where(one => name.Length > 0 && idOf(one).StartsWith(name, StringComparison.Ordinal))];
        return some.Length switch
        {
            0 => ClusterError.NotFound(missing),
            1 => some[0],
            _ => ClusterError.Invalid($"several ids begin with {name}: use a longer prefix"),
        };
    }
}
