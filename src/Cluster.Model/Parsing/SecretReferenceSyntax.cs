using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>
/// Parses the values of <c>--secret</c> and <c>--config</c>: a name, or the long form
/// <c>source=db-password,target=password,uid=1000,gid=1000,mode=0400</c>. The target defaults to the source name. The
/// mode is octal, with or without a leading zero. With <c>source=db-password,env=NAME</c>, a secret is an environment variable.
/// </summary>
public static class SecretReferenceSyntax
{
    private const string Known = "source (src), target, uid, gid, mode, env";

    public static Result<SecretReference> Parse(SecretKind kind, string text)
    {
        string noun = Name(kind);
        if (!text.Contains('=', StringComparison.Ordinal) && !text.Contains(',', StringComparison.Ordinal))
            return Named(new SecretReference(kind, text.Trim(), default, "", 0, 0, SecretReference.DefaultMode), noun, text);
        Result<IReadOnlyList<(string Key, string? Value)>> fields = KeyValueFields.Parse(text);
        if (fields.Error is { } badFields) return badFields;
        bool isVariable = fields.Value.Any(static field => field.Key == "env");
        if (isVariable && fields.Value.Any(static field => field.Key is "target" or "uid" or "gid" or "mode"))
            return ClusterError.Invalid($"{noun} '{text}': target, uid, gid and mode are for files; give the {noun} twice to get a file too");
        SecretReference file = new(kind, "", default, "", 0, 0, SecretReference.DefaultMode);
        foreach ((string key, string? value) in fields.Value)
        {
            Result<SecretReference> next = With(file, key, value ?? "");
            if (next.Error is { } error) return error with { Message = $"{noun} '{text}': {error.Message}" };
            file = next.Value;
        }

        return Named(file, noun, text);
    }

    /// <summary>Returns the kind's name as used in commands and messages.</summary>
    public static string Name(SecretKind kind) => kind == SecretKind.Secret ? "secret" : "config";

    /// <summary>Formats permission bits as Docker does: <c>0444</c>.</summary>
    public static string FormatMode(int mode) => Convert.ToString(mode, 8).PadLeft(4, '0');

    private static Result<SecretReference> Named(SecretReference file, string noun, string text)
    {
        if (file.Name.Length == 0) return ClusterError.Invalid($"{noun} '{text}' names no source: write its name, or source=NAME,target=FILE");
        return file.Target.Length > 0 ? file : file with { Target = file.Name };
    }

    private static Result<SecretReference> With(SecretReference file, string key, string value)
    {
        switch (key)
        {
            case "source" or "src":
                return file with { Name = value };
            case "target":
                return file with { Target = value };
            case "env":
                return file with { Target = SecretVariable.Scheme + value };
            case "uid" or "gid":
                if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int id))
                    return ClusterError.Invalid($"{key} '{value}' is not a number: user and group names are not supported here");
                return key == "uid" ? file with { Uid = id } : file with { Gid = id };
            case "mode":
                bool isOctal = value is { Length: >= 1 and <= 5 } && value.All(c => c is >= '0' and <= '7');
                return isOctal
                    ? file with { Mode = Convert.ToInt32(value, 8) }
                    : ClusterError.Invalid($"mode '{value}' is not an octal mode such as 0400");
            default:
                return ClusterError.Invalid($"unknown option '{key}'; you can use {Known}");
        }
    }
}
