using System.Globalization;
using System.Text;

namespace Cluster.Control.Scheduling;

/// <summary>What the tasks of a node have of its generic resources: a function of their rows, whichever order these come in.</summary>
internal sealed class GenericUse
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

    /// <summary>How many are left of what the node has. With names, those that nobody has; tasks of before the node had names count, too.</summary>
    /// <param name="returned">What a task is about to give back.</param>
    public long FreeOf(GenericResource has, ValueList<GenericResource> returned = default)
    {
        GenericResource? back = returned.FirstOrDefault(one => one.Kind == has.Kind);
        if (!_kinds.TryGetValue(has.Kind, out KindUse? use)) return has.Count;
        long left = has.Count - use.Count + (back?.Count ?? 0);
        return has.Names.IsEmpty
            ? left
            : Math.Min(left, has.Names.Count(name => use.Names.GetValueOrDefault(name) == 0 || back?.Names.Contains(name) == true));
    }

    /// <summary>As many as are wanted: of those with names the first that are free. That they are there has been seen.</summary>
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

        /// <summary>How many tasks have it: never two, but changes may be counted before those that make room for them.</summary>
        public SortedDictionary<string, int> Names { get; } = new(StringComparer.Ordinal);
    }
}
