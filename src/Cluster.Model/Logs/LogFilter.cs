using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;

namespace Cluster.Model.Logs;

/// <summary>
/// Decides whether a log line satisfies all patterns, in time that is linear in its length and without allocating.
/// Thread-safe.
/// </summary>
public sealed partial class LogFilter
{
    public static readonly LogFilter None = new([]);

    private const int MaxPatterns = 32;
    private const int MaxPatternLength = 1024;

    private readonly Condition[] _conditions;

    private LogFilter(Condition[] conditions)
    {
        _conditions = conditions;
        Required = conditions
            .Where(static condition => !condition.Pattern.IsExcluded)
            .Select(static condition => RequiredLiterals.Of(condition.Pattern))
            .OfType<RequiredLiterals>()
            .MaxBy(static literals => literals.AnyOf.Min(static text => text.Length));
    }

    public bool IsEmpty => _conditions.Length == 0;

    /// <summary>What every matching line contains, for skipping the others quickly. Null if that is unknown.</summary>
    public RequiredLiterals? Required { get; }

    public static Result<LogFilter> Create(IReadOnlyList<LogPattern> patterns)
    {
        if (patterns.Count > MaxPatterns)
        {
            return ClusterError.Invalid($"{patterns.Count} patterns are too many: up to {MaxPatterns} are allowed");
        }

        List<Condition> conditions = [];
        foreach (LogPattern pattern in patterns)
        {
            Result<Condition> condition = Compile(pattern);
            if (condition.Error is { } error)
            {
                return error;
            }

            conditions.Add(condition.Value);
        }

        return new LogFilter([.. conditions]);
    }

    /// <param name="line">UTF-8, without the line feed. Invalid bytes match only what any character matches.</param>
    public bool Matches(ReadOnlySpan<byte> line)
    {
        // A terminal adds a carriage return, which would keep $ from matching.
        line = line.TrimEnd("\r\n"u8);
        foreach (Condition condition in _conditions)
        {
            if (condition.IsIn(line) == condition.Pattern.IsExcluded)
            {
                return false;
            }
        }

        return true;
    }

    private static Result<Condition> Compile(LogPattern pattern)
    {
        string text = pattern.Text;
        if (text.Length > MaxPatternLength)
        {
            return ClusterError.Invalid($"pattern is too long: up to {MaxPatternLength} characters are allowed");
        }

        if (pattern.IsPlain)
        {
            return new Condition(pattern, expression: null);
        }

        // .NET would read it as a set of letters and colons, and silently find other lines than grep does.
        if (PosixClass().Match(text) is { Success: true } posix)
        {
            return ClusterError.Invalid(
                $@"pattern '{text}': {posix.Value} is not supported: write \d, \s, \w or a range such as [a-z]"
            );
        }

        RegexOptions options =
            RegexOptions.NonBacktracking | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;
        try
        {
            return new Condition(
                pattern,
                new Regex(text, pattern.IgnoresCase ? options | RegexOptions.IgnoreCase : options)
            );
        }
        catch (RegexParseException e)
        {
            return ClusterError.Invalid($"pattern '{text}' is not a regular expression: {e.Message}");
        }
        catch (NotSupportedException)
        {
            return ClusterError.Invalid(
                $"pattern '{text}' cannot be matched in linear time: backreferences, lookarounds, atomic groups and "
                    + "large repeat counts are not supported"
            );
        }
    }

    [GeneratedRegex(@"\[:(alnum|alpha|blank|cntrl|digit|graph|lower|print|punct|space|upper|xdigit):\]")]
    private static partial Regex PosixClass();

    private sealed class Condition(LogPattern pattern, Regex? expression)
    {
        private readonly byte[] _bytes = Encoding.UTF8.GetBytes(pattern.Text);

        public LogPattern Pattern => pattern;

        public bool IsIn(ReadOnlySpan<byte> line)
        {
            if (expression is null && !pattern.IgnoresCase)
            {
                return line.IndexOf(_bytes) >= 0;
            }

            char[] buffer = ArrayPool<char>.Shared.Rent(line.Length + 1);
            ReadOnlySpan<char> text = buffer.AsSpan(0, Encoding.UTF8.GetChars(line, buffer));
            bool isIn = expression is null
                ? text.Contains(pattern.Text, StringComparison.OrdinalIgnoreCase)
                : expression.IsMatch(text);
            ArrayPool<char>.Shared.Return(buffer);
            return isIn;
        }
    }
}
