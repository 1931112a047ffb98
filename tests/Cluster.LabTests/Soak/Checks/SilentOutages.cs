using Cluster.LabTests.Soak.Recording;
using static System.FormattableString;

namespace Cluster.LabTests.Soak.Checks;

/// <summary>
/// No application may acknowledge no write for more than 60 s while <c>cluster status</c> shows no problem that concerns it.
/// A problem covers only the time for which it is listed, so a node that is down at first does not excuse the rest.
/// </summary>
internal static class SilentOutages
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    public static IEnumerable<string> Find(IReadOnlyList<Entry> timeline) =>
        timeline
            .OfType<Write>()
            .Select(static write => write.Stack)
            .Distinct()
            .SelectMany(stack => Find(timeline, stack));

    private static IEnumerable<string> Find(IReadOnlyList<Entry> timeline, string stack)
    {
        DateTimeOffset? silentSince = null;
        foreach (Entry entry in timeline)
        {
            if (entry is Write write && write.Stack == stack)
            {
                silentSince = null;
            }
            else if (entry is StatusSample status)
            {
                silentSince = Reports(status, stack) ? null : silentSince ?? status.At;
                if (status.At - silentSince > Limit)
                {
                    yield return Invariant(
                        $"{status.At:HH:mm:ss} {stack} is down, and status has shown no problem for it since {silentSince:HH:mm:ss}"
                    );
                    yield break;
                }
            }
        }
    }

    private static bool Reports(StatusSample status, string stack) =>
        status.Verdict == StatusSample.NoResponse
        || status
            .Problems.Where(static problem => !problem.IsExpected && !problem.IsBackground)
            .Where(static problem => problem.Kind != Problem.MembersShareNode)
            .Any(problem => problem.Concerns(stack));
}
