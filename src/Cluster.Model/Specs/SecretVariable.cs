using System.Text.Unicode;

namespace Cluster.Model.Specs;

/// <summary>The rules for a secret that a container gets as an environment variable.</summary>
public static class SecretVariable
{
    /// <summary>
    /// The start of a <see cref="SecretReference.Target"/> that names a variable. Docker's clients and older versions
    /// drop fields that they do not know, but keep the target. It is no valid path, so older managers refuse it.
    /// </summary>
    public const string Scheme = "env://";

    /// <summary>Half of what Linux allows for one variable.</summary>
    public const int MaxBytes = 64 << 10;

    private const int MaxName = 255;

    /// <summary>Returns why the name is not allowed, or null.</summary>
    public static string? CheckName(string name)
    {
        bool hasOnlyAllowedCharacters = name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-');
        return name.Length is > 0 and <= MaxName && hasOnlyAllowedCharacters
            ? null
            : $"variable name '{name}' is not allowed: 1 to {MaxName} letters, digits, '_', '.' and '-'";
    }

    /// <summary>Returns the variable's value: the content without the line end that echo and editors add.</summary>
    public static ReadOnlySpan<byte> ValueOf(ReadOnlySpan<byte> content)
    {
        if (content.EndsWith("\r\n"u8))
        {
            return content[..^2];
        }

        return content.EndsWith("\n"u8) ? content[..^1] : content;
    }

    /// <summary>Returns an error if no variable can hold the content. The error does not include the content.</summary>
    public static ClusterError? CheckContent(SecretReference reference, ReadOnlySpan<byte> content) =>
        FindProblem(ValueOf(content)) is { } problem
            ? ClusterError.Invalid(
                $"secret {reference.Name} cannot be the variable {reference.Variable}: {problem}; mount it as a file instead"
            )
            : null;

    private static string? FindProblem(ReadOnlySpan<byte> value)
    {
        if (value.Length > MaxBytes)
        {
            return $"it has more than {MaxBytes} bytes";
        }

        if (value.Contains((byte)0))
        {
            return "it contains a NUL byte";
        }

        return Utf8.IsValid(value) ? null : "it is not UTF-8 text";
    }
}
