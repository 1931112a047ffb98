using System.Buffers;

namespace Cluster.Model.Logs;

/// <summary>One condition on the text of a log line.</summary>
/// <param name="Text">A regular expression, unless <see cref="IsFixed"/>.</param>
public sealed record LogPattern(string Text)
{
    private static readonly SearchValues<char> Operators = SearchValues.Create(@"\.[](){}|?*+^$");

    public bool IsFixed { get; init; }

    public bool IgnoresCase { get; init; }

    /// <summary>The line must not contain the pattern.</summary>
    public bool IsExcluded { get; init; }

    /// <summary>Whether the pattern stands for itself, so that no regular expression is needed.</summary>
    public bool IsPlain => IsFixed || !Text.AsSpan().ContainsAny(Operators);
}
