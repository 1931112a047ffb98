using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for what the kernel allows the container to do.</summary>
internal sealed class IsolationFlags : SpecFlags
{
    private readonly Option<string[]> _capAdd;
    private readonly Option<string[]> _capDrop;
    private readonly ListFlag _sysctls;
    private readonly ListFlag _ulimits;
    private readonly Option<int?> _oomScore;

    public IsolationFlags(bool isUpdate)
        : base(isUpdate)
    {
        _capAdd = Texts("--cap-add", "Linux capability to add");
        _capDrop = Texts("--cap-drop", "Linux capability to drop");
        _sysctls = List("--sysctl", "Kernel parameter (sysctl), key=value", "sysctl", "its key");
        _ulimits = List("--ulimit", "Resource limit, name=soft[:hard]", "ulimit", "its name");
        _oomScore = Number("--oom-score-adj", "OOM score adjustment: how likely the kernel is to kill the container, from -1000 (never) to 1000");
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags)
    {
        ContainerSpec container = spec.Container;
        string[] added = flags.GetValue(_capAdd) ?? [];
        string[] dropped = flags.GetValue(_capDrop) ?? [];
        return spec with
        {
            Container = container with
            {
                CapabilityAdd = Change(container.CapabilityAdd, added, dropped),
                CapabilityDrop = Change(container.CapabilityDrop, dropped, added),
                Sysctls = _sysctls.Apply(flags, container.Sysctls),
                Ulimits = _ulimits.Apply(
                    flags, container.Ulimits, _ulimits.Added(flags).Select(text => UlimitSyntax.Parse(text).OrFail()), limit => limit.Name,
                    static (limit, name) => limit.Name == (name.Contains('=') ? UlimitSyntax.Parse(name).OrFail().Name : name)),
                OomScoreAdj = NumberOr(flags, _oomScore, container.OomScoreAdj),
            },
        };
    }

    /// <summary>
    /// Adding a capability removes it from the drop list, and vice versa. If both are given at once, both are kept.
    /// </summary>
    private static ValueList<string> Change(ValueList<string> present, string[] more, string[] opposite) =>
        present.Where(name => !opposite.Any(other => IsSame(name, other)))
            .Concat(more.Where(name => !present.Any(other => IsSame(name, other)))).ToValueList();

    private static bool IsSame(string a, string b) => a == b || (CapabilityName.Normalise(a) is { } name && name == CapabilityName.Normalise(b));
}
