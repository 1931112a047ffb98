using System.Collections.Immutable;

namespace Cluster.Model.Specs;

/// <summary>A secret or a config that is to be kept. Never printed.</summary>
public sealed record FileSpec
{
    /// <summary>What Docker calls the only syntax of placeholders that there is.</summary>
    public const string TemplateDriver = "golang";

    /// <summary>What templates have beyond those of services: <c>{{secret "NAME"}}</c> and the like.</summary>
    public static readonly IReadOnlyList<string> TemplateFunctions = ["config", "env", "secret"];

    public required FileKind Kind { get; init; }

    /// <summary>Unique among those of its kind.</summary>
    public required string Name { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    public required ImmutableArray<byte> Content { get; init; }

    /// <summary>Its placeholders are filled in for each task.</summary>
    public bool IsTemplate { get; init; }

    public bool Equals(FileSpec? other) =>
        other is not null && Kind == other.Kind && Name == other.Name && Labels.Equals(other.Labels) && IsTemplate == other.IsTemplate
            && Content.AsSpan().SequenceEqual(other.Content.AsSpan());

    public override int GetHashCode() => HashCode.Combine(Kind, Name, Content.Length);

    public override string ToString() => $"{Kind} {Name} ***";
}
