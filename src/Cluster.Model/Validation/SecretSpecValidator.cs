using System.Text;
using System.Text.Unicode;
using Cluster.Model.Parsing;
using Cluster.Model.Templates;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates a secret or config in isolation, with Swarm's rules and size limits (swarmkit
/// manager/controlapi/secret.go, config.go).
/// </summary>
public static class SecretSpecValidator
{
    public const int MaxSecretBytes = 500 << 10;
    public const int MaxConfigBytes = 1000 << 10;

    /// <summary>The largest secret fits, even armored.</summary>
    public const int MaxEncryptedBytes = 768 << 10;

    private const int MaxName = 64;

    public static ClusterError? Validate(SecretSpec spec) =>
        Name(spec) ?? TextRules.Labels($"labels of {SecretReferenceSyntax.Name(spec.Kind)} {spec.Name}", spec.Labels) ?? Content(spec);

    public static int MaxBytes(SecretKind kind) => kind == SecretKind.Secret ? MaxSecretBytes : MaxConfigBytes;

    private static ClusterError? Name(SecretSpec spec)
    {
        string name = spec.Name;
        bool isName = name.Length is > 0 and <= MaxName && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            && char.IsAsciiLetterOrDigit(name[0]) && char.IsAsciiLetterOrDigit(name[^1]);
        return isName ? null : ClusterError.Invalid(
            $"{SecretReferenceSyntax.Name(spec.Kind)} name '{name}' is not allowed: 1 to {MaxName} letters, digits, '-', '_' and '.', "
                + "the first and the last a letter or digit");
    }

    /// <summary>The managers validate the plaintext when they have it.</summary>
    private static ClusterError? Encrypted(SecretSpec spec, int bytes)
    {
        if (spec.Kind != SecretKind.Secret)
            return ClusterError.Invalid($"config {spec.Name} cannot be encrypted, because everyone can read a config: make it a secret");
        return bytes > MaxEncryptedBytes
            ? ClusterError.Invalid($"the encrypted secret {spec.Name} has {bytes} bytes: at most {MaxEncryptedBytes} are allowed")
            : null;
    }

    private static ClusterError? Content(SecretSpec spec)
    {
        int bytes = spec.Content.IsDefault ? 0 : spec.Content.Length;
        if (bytes == 0 && spec.Kind == SecretKind.Secret) return ClusterError.Invalid($"secret {spec.Name} is empty");
        if (spec.IsEncrypted) return Encrypted(spec, bytes);
        if (spec.IsTemplate && !Utf8.IsValid(spec.Content.AsSpan()))
            return ClusterError.Invalid($"{SecretReferenceSyntax.Name(spec.Kind)} {spec.Name} is a template, but not UTF-8 text");
        if (bytes > MaxBytes(spec.Kind))
            return ClusterError.Invalid(
                $"{SecretReferenceSyntax.Name(spec.Kind)} {spec.Name} has {bytes} bytes: at most {MaxBytes(spec.Kind)} are allowed");
        return spec.IsTemplate
            && GoTemplate.Parse(Encoding.UTF8.GetString(spec.Content.AsSpan()), SecretSpec.TemplateFunctions, isSecret: true).Error is { } wrong
            ? wrong with { Message = $"{SecretReferenceSyntax.Name(spec.Kind)} {spec.Name} is not a valid template: {wrong.Message}" }
            : null;
    }
}
