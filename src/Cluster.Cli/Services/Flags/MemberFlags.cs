using Cluster.Model.Specs;

namespace Cluster.Cli.Services.Flags;

/// <summary>The flags for a set of members.</summary>
internal sealed class MemberFlags : SpecFlags
{
    private readonly Option<string> _group;
    private readonly Option<int?> _maxUnavailable;

    public MemberFlags(bool isUpdate)
        : base(isUpdate)
    {
        _group = Text("--member-group", "Name of a set of members that spans several services; '' leaves it");
        _maxUnavailable = Number(
            "--max-unavailable",
            "Unavailable members at which updates, drains, moves and reboots wait; 0 restores the default (1)"
        );
    }

    public override ServiceSpec Apply(ServiceSpec spec, ParseResult flags) =>
        spec with
        {
            Members = new()
            {
                Group = TextOr(flags, _group, spec.Members.Group) ?? "",
                MaxUnavailable = NumberOr(flags, _maxUnavailable, spec.Members.MaxUnavailable),
            },
        };
}
