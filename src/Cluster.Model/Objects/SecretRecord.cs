using System.Collections.Immutable;

namespace Cluster.Model.Objects;

/// <summary>
/// One revision of a secret or config. A name stands for its newest one; older ones stay while something uses them or may go back to them. Never
/// printed.
/// </summary>
public sealed record FileRecord
{
    public required FileId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required FileKind Kind { get; init; }

    public required string Name { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    public required ImmutableArray<byte> Content { get; init; }

    /// <summary>Its placeholders are filled in for each task.</summary>
    public bool IsTemplate { get; init; }

    /// <summary>Counts the contents that the name has had, from 1.</summary>
    public int Revision { get; init; } = 1;

    /// <summary>The name stands for a newer one, or for nothing any more.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>
    /// Null: the content has been this one as long as the row is there. Else it took the place of another in it, also in containers.
    /// </summary>
    public LiveRefresh? Refresh { get; init; }

    /// <summary>What makes it anew.</summary>
    public FileSpec ToSpec() => new() { Kind = Kind, Name = Name, Labels = Labels, Content = Content, IsTemplate = IsTemplate };

    public bool Equals(FileRecord? other) =>
        other is not null && Id == other.Id && Meta == other.Meta && Kind == other.Kind && Name == other.Name && Labels.Equals(other.Labels)
        && Revision == other.Revision && IsReplaced == other.IsReplaced && Refresh == other.Refresh && IsTemplate == other.IsTemplate
        && Content.AsSpan().SequenceEqual(other.Content.AsSpan());

    public override int GetHashCode() => Id.GetHashCode();

    public override string ToString() => $"{Kind} {Name} ***";
}
