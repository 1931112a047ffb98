using System.Collections.Immutable;

namespace Cluster.Model.Objects;

/// <summary>
/// One revision of a secret or config. A name refers to its newest revision; older ones are kept while they are in use
/// or needed for a rollback. Never printed.
/// </summary>
public sealed record SecretRecord
{
    public required SecretId Id { get; init; }

    public ObjectMeta Meta { get; init; }

    public required SecretKind Kind { get; init; }

    public required string Name { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    public required ImmutableArray<byte> Content { get; init; }

    /// <summary>Whether placeholders in the content are expanded for each task.</summary>
    public bool IsTemplate { get; init; }

    /// <summary>The revision number under this name, starting at 1.</summary>
    public int Revision { get; init; } = 1;

    /// <summary>Whether the name now refers to a newer revision, or to nothing.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>
    /// Null if the record's content has never changed. Otherwise the content was replaced in place, including in
    /// containers.
    /// </summary>
    public HotReload? Refresh { get; init; }

    /// <summary>Returns a spec that would recreate this secret or config.</summary>
    public SecretSpec ToSpec() => new() { Kind = Kind, Name = Name, Labels = Labels, Content = Content, IsTemplate = IsTemplate };

    public bool Equals(SecretRecord? other) =>
        other is not null && Id == other.Id && Meta == other.Meta && Kind == other.Kind && Name == other.Name && Labels.Equals(other.Labels)
        && Revision == other.Revision && IsReplaced == other.IsReplaced && Refresh == other.Refresh && IsTemplate == other.IsTemplate
        && Content.AsSpan().SequenceEqual(other.Content.AsSpan());

    public override int GetHashCode() => Id.GetHashCode();

    public override string ToString() => $"{Kind} {Name} ***";
}

/// <summary>The data that a node receives for a secret or config that its tasks use. Never printed.</summary>
/// <param name="Refresh">Null if the content has never changed. Otherwise existing containers get the new content
/// too.</param>
/// <param name="IsTemplate">Whether placeholders are expanded for each task.</param>
public sealed record SecretContent(ImmutableArray<byte> Bytes, HotReload? Refresh, bool IsTemplate = false)
{
    /// <summary>The name of the secret if it is for the node's proxy; empty if it is for tasks.</summary>
    public string SiteName { get; init; } = "";

    public override string ToString() => "***";
}
