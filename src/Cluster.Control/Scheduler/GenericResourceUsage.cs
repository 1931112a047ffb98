using System.Globalization;
using System.Text;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Tracks how much of a node's generic resources its tasks use. It is a function of the task records, in whatever order
/// they arrive.
/// </summary>
internal sealed class GenericResourceUsage
{
    private readonly SortedDictionary<string, KindUse> _kinds = new(StringComparer.Ordinal);

    public void Count(ValueList<GenericResource> given, int sign)
    {
        foreach (GenericResource one in given)
        {
            if (!_kinds.TryGetValue(one.Kind, out KindUse? use)) _kinds[one.Kind] = use = new();
            use.Count += sign * one.Count;
            foreach (string name in one.Names)
            {
                int holders = use.Names.GetValueOrDefault(name) + sign;
                if (holders == 0) use.Names.Remove(name);
                else use.Names[name] = holders;
            }

            if (use.Count == 0 && use.Names.Count == 0) _kinds.Remove(one.Kind);
        }
    }

    /// <summary>
    /// Returns how many units of the node's resource are free. For named resources it counts the unassigned names, and
    /// also accounts for tasks from before the node had names.
    /// </summary>
    /// <param name="returned">The resources that tasks are about to release.</param>
    public long FreeOf(GenericResource has, ValueList<GenericResource> returned = default)
    {
        if (!_kinds.TryGetValue(has.Kind, out KindUse? use)) return has.Count;
        GenericResource[] back = [.. returned.Where(one => one.Kind == has.Kind)];
        long left = has.Count - use.Count + back.Sum(static one => one.Count);
        return has.Names.IsEmpty
            ? left
            : Math.Min(left, has.Names.Count(name => use.Names.GetValueOrDefault(name) == 0 || back.Any(one => one.Names.Contains(name))));
    }

    /// <summary>
    /// Returns the requested number of units; for named resources, the first free names. The caller has checked that
    /// enough are free.
    /// </summary>
    public GenericResource Take(GenericResource has, long count)
    {
        if (has.Names.IsEmpty) return new(has.Kind, count);
        KindUse? use = _kinds.GetValueOrDefault(has.Kind);
        return new(has.Kind, 0, has.Names.Where(name => use is null || use.Names.GetValueOrDefault(name) == 0).Take((int)count).ToValueList());
    }

    public void AppendTo(StringBuilder text)
    {
        foreach ((string kind, KindUse use) in _kinds)
        {
            string names = string.Join(',', use.Names.Select(static name => $"{name.Key}:{name.Value}"));
            text.Append(CultureInfo.InvariantCulture, $"  {kind} {use.Count} {names}\n");
        }
    }

    private sealed class KindUse
    {
        public long Count { get; set; }

        /// <summary>
        /// The number of tasks that hold each name. Two never do, but an allocation may be counted before the release
        /// that made room for it.
        /// </summary>
        public SortedDictionary<string, int> Names { get; } = new(StringComparer.Ordinal);
    }
}
