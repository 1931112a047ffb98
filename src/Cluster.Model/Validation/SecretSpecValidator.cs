using System.Text;
using System.Text.Unicode;
using Cluster.Model.Parsing;
using Cluster.Model.Templates;

namespace Cluster.Model.Validation;

/// <summary>Whether a secret or a config makes sense by itself; Swarm's rules and sizes (swarmkit manager/controlapi/secret.go, config.go).</summary>
public static class FileSpecValidator
{
    public const int MaxSecretBytes = 500 << 10;
    public const int MaxConfigBytes = 1000 << 10;

    private const int MaxName = 64;

    public static Refusal? Validate(FileSpec spec) =>
        Name(spec) ?? TextRules.Labels($"labels of {FileReferenceSyntax.Name(spec.Kind)} {spec.Name}", spec.Labels) ?? Content(spec);

    public static int MaxBytes(FileKind kind) => kind == FileKind.Secret ? MaxSecretBytes : MaxConfigBytes;

    private static Refusal? Name(FileSpec spec)
    {
        string name = spec.Name;
        bool isName = name.Length is > 0 and <= MaxName && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            && char.IsAsciiLetterOrDigit(name[0]) && char.IsAsciiLetterOrDigit(name[^1]);
        return isName ? null : Refusal.Invalid(
            $"{FileReferenceSyntax.Name(spec.Kind)} name '{name}' is not allowed: 1 to {MaxName} letters, digits, '-', '_' and '.', "
                + "the first and the last a letter or digit");
    }

    private static Refusal? Content(FileSpec spec)
    {
        int bytes = spec.Content.IsDefault ? 0 : spec.Content.Length;
        if (bytes == 0 && spec.Kind == FileKind.Secret) return Refusal.Invalid($"secret {spec.Name} is empty");
        if (spec.IsTemplate && !Utf8.IsValid(spec.Content.AsSpan()))
            return Refusal.Invalid($"{FileReferenceSyntax.Name(spec.Kind)} {spec.Name} is a template, but not a text in UTF-8");
        if (bytes > MaxBytes(spec.Kind))
            return Refusal.Invalid($"{FileReferenceSyntax.Name(spec.Kind)} {spec.Name} has {bytes} bytes: at most {MaxBytes(spec.Kind)} are allowed");
        return spec.IsTemplate
            && GoTemplate.Parse(Encoding.UTF8.GetString(spec.Content.AsSpan()), FileSpec.TemplateFunctions, isSecret: true).Refusal is { } wrong
            ? wrong with { Message = $"{FileReferenceSyntax.Name(spec.Kind)} {spec.Name} is no template that can be filled in: {wrong.Message}" }
            : null;
    }
}
