using System.Diagnostics.CodeAnalysis;

namespace Cluster.Model.Alerts;

/// <summary>Holds back the alerts of some problems. It is deleted at its end. Stored from <see cref="FeatureLevels.Third"/> on.</summary>
public sealed record SilenceRecord
{
    public required SilenceId Id { get; init; }

    public required SilenceSpec Spec { get; init; }

    /// <summary>A user name, or words such as <c>root on m1</c>.</summary>
    public string CreatedBy { get; init; } = "";

    public ClusterTime CreatedAt { get; init; }

    public ClusterTime EndsAt { get; init; }
}

/// <summary>Selects problems. A problem must match all fields that are not empty.</summary>
public sealed record SilenceSpec
{
    public string Kind { get; init; } = "";

    /// <summary>The name or id of a problem's subject.</summary>
    public string Subject { get; init; } = "";

    public string Stack { get; init; } = "";

    public string Comment { get; init; } = "";

    public bool Matches(AlertContent problem)
    {
        bool hasKind = Kind.Length == 0 || Kind == problem.Kind;
        bool hasSubject = Subject.Length == 0 || Subject == problem.SubjectName || Subject == problem.SubjectId;
        bool hasStack = Stack.Length == 0 || Stack == problem.Stack;
        return hasKind && hasSubject && hasStack;
    }
}

/// <summary>Identifies a silence.</summary>
[SuppressMessage("Design", "CA1036", Justification = "Only the store orders keys.")]
public readonly record struct SilenceId(UInt128 Value) : ITypedId<SilenceId>
{
    public static SilenceId From(UInt128 value) => new(value);

    public int CompareTo(SilenceId other) => Value.CompareTo(other.Value);

    public override string ToString() => Value == UInt128.Zero ? "" : Base36.Format(Value);
}
