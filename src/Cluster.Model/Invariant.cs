using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.CompilerServices;

namespace Cluster.Model;

/// <summary>Assertions that also run in release builds. A violation is a bug in Cluster, never a user error.</summary>
public static class Invariant
{
    public static void Check(
        [DoesNotReturnIf(false)] bool condition, string message, [CallerArgumentExpression(nameof(condition))] string? expression = null)
    {
        if (!condition) throw new InvariantException($"{message} ({expression})");
    }

    /// <summary>Checks an invariant, and formats the message only if the check fails.</summary>
    public static void Check(
        [DoesNotReturnIf(false)] bool condition,
        [InterpolatedStringHandlerArgument(nameof(condition))] ref InvariantMessage message,
        [CallerArgumentExpression(nameof(condition))] string? expression = null)
    {
        if (!condition) throw new InvariantException($"{message.ToString()} ({expression})");
    }
}

public sealed class InvariantException(string message) : Exception(message);

/// <summary>
/// An assertion message that is formatted only if the check fails, because the checks are on hot paths.
/// </summary>
[InterpolatedStringHandler]
public ref struct InvariantMessage
{
    private DefaultInterpolatedStringHandler _text;

    public InvariantMessage(int literalLength, int formattedCount, bool holds, out bool isNeeded)
    {
        isNeeded = !holds;
        _text = isNeeded ? new(literalLength, formattedCount, CultureInfo.InvariantCulture) : default;
    }

    public void AppendLiteral(string text) => _text.AppendLiteral(text);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public void AppendFormatted<T>(T value, string? format) => _text.AppendFormatted(value, format);

    /// <summary>Returns the text. May be called only once.</summary>
    public override string ToString() => _text.ToStringAndClear();
}
