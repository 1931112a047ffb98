using System.Collections.Immutable;

namespace Cluster.Model.Specs;

/// <summary>The specification of a secret or config to store. Never printed.</summary>
public sealed record SecretSpec
{
    /// <summary>Docker's name for the only supported template syntax.</summary>
    public const string TemplateDriver = "golang";

    /// <summary>
    /// The functions available in addition to those of service templates, such as <c>{{secret "NAME"}}</c>.
    /// </summary>
    public static readonly IReadOnlyList<string> TemplateFunctions = ["config", "env", "secret"];

    public required SecretKind Kind { get; init; }

    /// <summary>A name that is unique among objects of its kind.</summary>
    public required string Name { get; init; }

    public Labels Labels { get; init; } = Labels.Empty;

    public required ImmutableArray<byte> Content { get; init; }

    /// <summary>Whether placeholders in the content are expanded for each task.</summary>
    public bool IsTemplate { get; init; }

    /// <summary>Whether the content is an age file for the cluster's recipient. The managers store its plaintext.</summary>
    public bool IsEncrypted { get; init; }

    /// <summary>Whether the content begins like an age file, binary or armored.</summary>
    public static bool IsAgeFile(ReadOnlySpan<byte> content) =>
        content.StartsWith("age-encryption.org/"u8) || content.StartsWith("-----BEGIN AGE ENCRYPTED FILE"u8);

    public bool Equals(SecretSpec? other) =>
        other is not null && Kind == other.Kind && Name == other.Name && Labels.Equals(other.Labels) && IsTemplate == other.IsTemplate
            && IsEncrypted == other.IsEncrypted && Content.AsSpan().SequenceEqual(other.Content.AsSpan());

    public override int GetHashCode() => HashCode.Combine(Kind, Name, Content.Length);

    public override string ToString() => $"{Kind} {Name} ***";
}
