using Cluster.Api.Protection;
using Cluster.Api.V1;

namespace Cluster.Cli.Doctor;

/// <summary>The part of <c>doctor --production</c> that lists what is unprotected: a few lines for each kind, however many items it has.</summary>
internal static class UnprotectedText
{
    private const int MaxSubjects = 5;
    private const int MaxFixes = 3;

    public static IEnumerable<string> Of(ListUnprotectedResponse list) =>
        [.. list.Groups.SelectMany(Describe).Select(static line => Visible.Value(line)), Conclude(list)];

    /// <summary>Returns a text such as <c>3 items are unprotected</c>.</summary>
    public static string DescribeCount(int count) =>
        count == 1 ? "1 item is unprotected" : $"{count} items are unprotected";

    private static IEnumerable<string> Describe(UnprotectedGroup group)
    {
        string subjects = string.Join(", ", group.Items.Take(MaxSubjects).Select(static item => item.Subject));
        string others = group.Items.Count > MaxSubjects ? $" and {group.Items.Count - MaxSubjects} more" : "";
        yield return $"unprotected: {group.Kind}: {subjects}{others}";
        yield return $"  Risk: {group.Risk}";

        string[] fixes = [.. group.Items.Select(static item => item.Fix).Distinct()];
        foreach (string fix in fixes.Take(MaxFixes))
        {
            yield return $"  Fix: {fix}";
        }

        if (fixes.Length > MaxFixes)
        {
            yield return $"  and {fixes.Length - MaxFixes} more, which --format json lists";
        }

        if (UnprotectedList.ComposeKeyOf(group) is { Length: > 0 } key)
        {
            yield return $"  In the Compose file: {key}";
        }
    }

    private static string Conclude(ListUnprotectedResponse list) =>
        list.Groups.Count == 0 ? "Nothing is unprotected." : $"{DescribeCount(list.CountItems())}.";
}
