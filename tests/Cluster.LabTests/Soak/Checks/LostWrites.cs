using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.LabTests.Soak.Recording;
using static System.FormattableString;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>
/// Each audit must have the writes that were acknowledged before it, as far as its <see cref="Durability"/> says.
/// </summary>
internal static partial class LostWrites
{
    public static IEnumerable<string> Find(IReadOnlyList<Entry> timeline) =>
        timeline.OfType<Audit>().GroupBy(static audit => audit.Stack).SelectMany(audits => Find(timeline, audits));

    private static IEnumerable<string> Find(IReadOnlyList<Entry> timeline, IGrouping<string, Audit> audits)
    {
        List<Write> kept = [.. timeline.OfType<Write>().Where(one => one.Stack == audits.Key)];
        DateTimeOffset previous = DateTimeOffset.MinValue;
        foreach (Audit audit in audits)
        {
            List<Write> missing = kept.FindAll(write => audit.Missing.Contains(write.Id));
            DateTimeOffset allowedFrom = FindStartOfAllowedLoss(timeline, audit, previous);
            if (missing.FindAll(write => write.At < allowedFrom) is [Write first, ..] lost)
            {
                string span = Invariant(
                    $"from {first.Id} at {first.At:HH:mm:ss} to {lost[^1].Id} at {lost[^1].At:HH:mm:ss}"
                );
                yield return Invariant(
                    $"{audit.At:HH:mm:ss} {audit.Stack} has lost {lost.Count} acknowledged writes, {span}"
                );
            }

            kept = [.. kept.Except(missing)];
            previous = audit.Began;
        }
    }

    /// <param name="previous">When the audit before this one began.</param>
    private static DateTimeOffset FindStartOfAllowedLoss(
        IReadOnlyList<Entry> timeline,
        Audit audit,
        DateTimeOffset previous
    )
    {
        IEnumerable<Entry> earlier = timeline.Where(entry => entry.At <= previous);
        IEnumerable<Entry> recent = timeline.Where(entry => entry.At > previous && entry.At <= audit.At);
        switch (audit.Durability)
        {
            case Durability.Asynchronous:
                bool wasDisrupted = recent
                    .OfType<Disruption>()
                    .Any(one => one.Stack is null || one.Stack == audit.Stack);
                return wasDisrupted ? previous : DateTimeOffset.MaxValue;
            case Durability.ReplicatedVolume:
                // A failover stays listed for an hour, but excuses only the first audit after it.
                return FindReportedLosses(audit.Stack, recent)
                    .Except(FindReportedLosses(audit.Stack, earlier))
                    .Append(DateTimeOffset.MaxValue)
                    .Min();
            default:
                return DateTimeOffset.MaxValue;
        }
    }

    /// <summary>Returns for each failover since when writes are missing.</summary>
    private static IEnumerable<DateTimeOffset> FindReportedLosses(string stack, IEnumerable<Entry> entries) =>
        from sample in entries.OfType<StatusSample>()
        from problem in sample.Problems
        where problem.Kind == Problem.WritesLost && problem.Stack == stack
        let start = StartOfLoss().Match(problem.Reason).Groups["time"].Value
        select DateTimeOffset.Parse(start, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);

    [GeneratedRegex("after (?<time>[-0-9]+ [:0-9]+) UTC is missing")]
    private static partial Regex StartOfLoss();
}
