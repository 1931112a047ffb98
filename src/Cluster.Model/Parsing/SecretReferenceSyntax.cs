using System.Globalization;

namespace Cluster.Model.Parsing;

/// <summary>
/// The values of <c>--secret</c> and <c>--config</c>: short, the name, or long <c>source=db-password,target=password,uid=1000,gid=1000,mode=0400</c>.
/// Without a target the file has the name of its source. A mode is octal with or without the leading zero.
/// </summary>
public static class FileReferenceSyntax
{
    private const string Known = "source (src), target, uid, gid, mode";

    public static Result<FileReference> Parse(FileKind kind, string text)
    {
        string noun = Name(kind);
        if (!text.Contains('=', StringComparison.Ordinal) && !text.Contains(',', StringComparison.Ordinal))
            return Named(new FileReference(kind, text.Trim(), default, "", 0, 0, FileReference.DefaultMode), noun, text);
        Result<IReadOnlyList<(string Key, string? Value)>> fields = KeyValueFields.Parse(text);
        if (fields.Refusal is { } badFields) return badFields;
        FileReference file = new(kind, "", default, "", 0, 0, FileReference.DefaultMode);
        foreach ((string key, string? value) in fields.Value)
        {
            Result<FileReference> next = With(file, key, value ?? "");
            if (next.Refusal is { } refusal) return refusal with { Message = $"{noun} '{text}': {refusal.Message}" };
            file = next.Value;
        }

        return Named(file, noun, text);
    }

    /// <summary>What people call the kind, in commands and in messages.</summary>
    public static string Name(FileKind kind) => kind == FileKind.Secret ? "secret" : "config";

    /// <summary>As Docker prints permission bits in text: <c>0444</c>.</summary>
    public static string FormatMode(int mode) => Convert.ToString(mode, 8).PadLeft(4, '0');

    private static Result<FileReference> Named(FileReference file, string noun, string text)
    {
        if (file.Name.Length == 0) return Refusal.Invalid($"{noun} '{text}' names no source: write its name, or source=NAME,target=FILE");
        return file.Target.Length > 0 ? file : file with { Target = file.Name };
    }

    private static Result<FileReference> With(FileReference file, string key, string value)
    {
        switch (key)
        {
            case "source" or "src":
                return file with { Name = value };
            case "target":
                return file with { Target = value };
            case "uid" or "gid":
                if (!int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out int id))
                    return Refusal.Invalid($"{key} '{value}' is not a number: names of users and groups are not possible here");
                return key == "uid" ? file with { Uid = id } : file with { Gid = id };
            case "mode":
                bool isOctal = value is { Length: >= 1 and <= 5 } && value.All(c => c is >= '0' and <= '7');
                return isOctal
                    ? file with { Mode = Convert.ToInt32(value, 8) }
                    : Refusal.Invalid($"mode '{value}' is not an octal mode such as 0400");
            default:
                return Refusal.Invalid($"'{key}' is not known; known are {Known}");
        }
    }
}
