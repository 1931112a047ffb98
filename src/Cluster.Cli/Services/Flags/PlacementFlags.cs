using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for which nodes the tasks may run on, and how they are spread.</summary>
internal sealed class PlacementFlags : SpecFlags
{
    private readonly ListFlag _constraints;
    private readonly ListFlag _preferences;
    private readonly Option<int?> _maxPerNode;
    private readonly Option<int?> _priority;

    public PlacementFlags(bool isUpdate)
        : base(isUpdate)
    {
        _constraints = List(
            "--constraint", "Run only on nodes that match, such as node.labels.disk==ssd or node.role!=manager", "constraint", "as it was given");
        _preferences = List(
            "--placement-pref", "Spread tasks evenly over the values of a label: spread=node.labels.rack", "placement preference", "as it was given");
        _maxPerNode = Number("--replicas-max-per-node", "Maximum number of tasks on one node (default: 0, unlimited)");
        _priority = Number("--priority", "From -1000 to 1000: tasks get room before those of a lower priority, and preempt them (default: 0)");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags) => spec with
    {
        Placement = spec.Placement with
        {
            Constraints = _constraints.Apply(flags, spec.Placement.Constraints, _constraints.Added(flags), static text => text, IsSameConstraint),
            SpreadOver = _preferences.Apply(
                flags, spec.Placement.SpreadOver, _preferences.Added(flags).Select(Spread), key => key, (key, name) => key == Spread(name)),
            MaxReplicasPerNode = NumberOr(flags, _maxPerNode, spec.Placement.MaxReplicasPerNode),
            Priority = NumberOr(flags, _priority, spec.Placement.Priority),
        },
    };

    /// <summary>Compose files usually have spaces around the operator, and command lines do not.</summary>
    private static bool IsSameConstraint(string present, string given) =>
        present.Split(["==", "!="], 2, StringSplitOptions.TrimEntries).SequenceEqual(given.Split(["==", "!="], 2, StringSplitOptions.TrimEntries))
        && present.Contains("!=", StringComparison.Ordinal) == given.Contains("!=", StringComparison.Ordinal);

    private static string Spread(string preference)
    {
        const string Prefix = "spread=";
        return preference.StartsWith(Prefix, StringComparison.Ordinal)
            ? preference[Prefix.Length..]
            : throw new CliException($"invalid --placement-pref '{preference}': expected spread=node.labels.NAME");
    }
}
