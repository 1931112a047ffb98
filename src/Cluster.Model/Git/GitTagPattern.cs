using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Cluster.Model.Git;

/// <summary>Selects the tags that a source follows, and orders them by version.</summary>
/// <param name="Text">A tag's name, or patterns with <c>*</c> that are separated by commas.</param>
public sealed partial record GitTagPattern(string Text)
{
    public const string Prefix = "refs/tags/";

    public bool IsOneTag => !Text.Contains('*', StringComparison.Ordinal);

    /// <summary>Returns null for the name of a branch, which cannot contain <c>*</c>.</summary>
    public static GitTagPattern? Of(string branch)
    {
        if (branch.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return new(branch[Prefix.Length..]);
        }

        return branch.Contains('*', StringComparison.Ordinal) ? new(branch) : null;
    }

    /// <summary>Whether the tag is selected, and has a higher version than the best one so far.</summary>
    /// <param name="best">A selected tag, or null.</param>
    public bool Prefers(string tag, string? best)
    {
        if (IsOneTag)
        {
            return tag == Text;
        }

        if (VersionOf(tag) is not { } version)
        {
            return false;
        }

        int order = best is null ? 1 : Compare(version, VersionOf(best)!);
        if (order == 0)
        {
            // Build numbers are not part of the version, but +10 is later than +9.
            order = CompareParts(tag, best!);
        }

        return order == 0 ? string.CompareOrdinal(tag, best) > 0 : order > 0;
    }

    private TagVersion? VersionOf(string tag) =>
        Text.Split(',').Select(pattern => VersionOf(tag, pattern)).FirstOrDefault(static one => one is not null);

    private static TagVersion? VersionOf(string tag, string pattern)
    {
        if (!IsMatch(pattern, tag))
        {
            return null;
        }

        // The version begins at the first * or in a word before it, so that v* does not select vendor-2.0.
        int star = pattern.Split('*')[0].Length;
        for (int start = 0; start <= star; start++)
        {
            bool mayBegin = start == 0 || start == star || !char.IsAsciiLetterOrDigit(tag[start - 1]);
            if (!mayBegin || VersionForm().Match(tag[start..]) is not { Success: true } version)
            {
                continue;
            }

            // A pattern asks for a pre-release if it would not match the release.
            Group suffix = version.Groups["suffix"];
            bool isUnwanted = suffix.Length > 0 && IsMatch(pattern, tag[..(start + suffix.Index)]);
            return isUnwanted ? null : new(version.Groups["numbers"].Value, suffix.Value);
        }

        return null;
    }

    /// <summary>The matcher's other special characters are not valid in a pattern.</summary>
    private static bool IsMatch(string pattern, string tag) =>
        FileSystemName.MatchesSimpleExpression(pattern, tag, ignoreCase: false);

    private static int Compare(TagVersion one, TagVersion other)
    {
        int order = CompareParts(one.Numbers, other.Numbers);
        if (order != 0)
        {
            return order;
        }

        // A release follows its pre-releases.
        bool hasRelease = one.Suffix.Length == 0 || other.Suffix.Length == 0;
        return hasRelease ? other.Suffix.Length - one.Suffix.Length : CompareParts(one.Suffix, other.Suffix);
    }

    /// <summary>Compares numbers by value, however long they are, and words by their letters.</summary>
    private static int CompareParts(string one, string other)
    {
        int width = Math.Max(one.Length, other.Length);
        string Padded(string text) => Number().Replace(text, number => number.Value.PadLeft(width, '0'));
        return string.CompareOrdinal(Padded(one), Padded(other));
    }

    /// <summary>Only dots follow a dot, so 2027-01-08 and 2027-01-08.2 are versions, and 1.2-1 is a pre-release.</summary>
    [GeneratedRegex(
        @"^[vV]?(?<numbers>[0-9]+(?:(?<separator>[._-])[0-9]+(?:\k<separator>[0-9]+)*(?:\.[0-9]+)*)?)(?<suffix>[^+]*)"
    )]
    private static partial Regex VersionForm();

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Number();

    private sealed record TagVersion(string Numbers, string Suffix);
}
