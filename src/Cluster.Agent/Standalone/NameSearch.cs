namespace Cluster.Agent.Local;

/// <summary>What people mean by a name on this machine: a name, an id, or the beginning of one.</summary>
internal static class NameSearch
{
    /// <param name="missing">What is said when there is none.</param>
    public static Result<T> Find<T>(IReadOnlyList<T> all, string name, Func<T, string> nameOf, Func<T, string> idOf, string missing)
        where T : class
    {
        if (all.FirstOrDefault(one => nameOf(one) == name || idOf(one) == name) is { } exact) return exact;
        T[] some = [.. all.Where(one => name.Length > 0 && idOf(one).StartsWith(name, StringComparison.Ordinal))];
        return some.Length switch
        {
            0 => Refusal.NotFound(missing),
            1 => some[0],
            _ => Refusal.Invalid($"several have an id that begins with {name}: give more of it"),
        };
    }
}
