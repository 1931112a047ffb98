using System.Globalization;
using Cluster.Model.Parsing;
using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Decides whether new tasks answer clearly worse than old ones. The difference must be large enough to matter, and too
/// large for chance. Pure.
/// </summary>
internal static class RequestComparison
{
    /// <summary>Every verdict begins with these words.</summary>
    public const string Subject = "the new tasks ";

    /// <summary>With fewer requests on a side there is no verdict.</summary>
    public const int LeastRequests = 50;

    private const int LeastFailures = 5;

    /// <summary>New tasks whose rate of bad responses is at most this many times the old one are good enough.</summary>
    private const double Tolerance = 1.5;

    /// <summary>The chance of a false alarm at one look. It is small because the leader looks every second.</summary>
    private const double Significance = 1e-4;

    /// <summary>The least difference in the part of requests that fail, and in the part that is slow.</summary>
    private const double LeastMoreFailures = 0.01, LeastMoreSlow = 0.2;

    /// <summary>Nobody notices a response that takes less, in seconds.</summary>
    private const double LeastSlow = 0.05;

    /// <summary>The least requests of new tasks, and responses of old ones, that a thin baseline needs.</summary>
    private const int LeastOfThinNew = 20, LeastOfThinOld = 10;

    /// <summary>Returns the figures if the new tasks fail clearly more often, and otherwise null.</summary>
    public static string? OfFailures(RequestCounts ofNew, RequestCounts ofOld) =>
        IsWorse(ofNew.Failed, ofNew.Total, ofOld.Failed, ofOld.Total, LeastMoreFailures)
            ? DescribeFailures(ofNew, ofOld)
            : null;

    /// <summary>
    /// Returns the figures if the new tasks are clearly slower, and otherwise null. A response is slow if it takes more
    /// than twice the time within which the old tasks send nine of ten.
    /// </summary>
    public static string? OfTimes(RequestCounts ofNew, RequestCounts ofOld)
    {
        long allNew = ofNew.Buckets.Sum(), allOld = ofOld.Buckets.Sum();
        ValueList<double> bounds = RequestCounts.Bounds;
        int usual = 0;
        while (usual < bounds.Count && Above(ofOld, usual) * 10 > allOld) usual++;
        int limit = usual;
        while (limit < bounds.Count && bounds[limit] < Math.Max(LeastSlow, 2 * bounds[usual])) limit++;
        if (limit == bounds.Count) return null;
        long slowNew = Above(ofNew, limit), slowOld = Above(ofOld, limit);
        return IsWorse(slowNew, allNew, slowOld, allOld, LeastMoreSlow) ? DescribeTimes(ofNew, ofOld, limit) : null;
    }

    /// <summary>
    /// Judges blue-green if the old tasks had too few requests for the test, since they get no more after the switch.
    /// Only plain cases count: most requests fail or take over a second, and the old tasks showed nothing like that.
    /// </summary>
    /// <param name="ofWarm">The part of <paramref name="ofNew"/> whose response times count.</param>
    public static string? OfThinBaseline(RequestCounts ofNew, RequestCounts ofWarm, RequestCounts ofOld)
    {
        if (ofOld.Total >= LeastRequests) return null;
        if (IsMost(ofNew.Failed, ofNew.Total) && ofOld.Failed * 5 <= ofOld.Total) return DescribeFailures(ofNew, ofOld);
        int second = RequestCounts.Bounds.Count(static bound => bound < 1), halfSecond = second - 1;
        return IsMost(Above(ofWarm, second), ofWarm.Buckets.Sum())
            && ofOld.Buckets.Sum() >= LeastOfThinOld && Above(ofOld, halfSecond) == 0
                ? DescribeTimes(ofWarm, ofOld, second)
                : null;

        static bool IsMost(long bad, long all) => all >= LeastOfThinNew && bad * 2 > all;
    }

    private static string DescribeFailures(RequestCounts ofNew, RequestCounts ofOld) =>
        $"{Subject}failed {Part(ofNew.Failed, ofNew.Total, " requests")}, "
            + $"the old ones {(ofOld.Total == 0 ? "had no requests" : Part(ofOld.Failed, ofOld.Total))}";

    private static string DescribeTimes(RequestCounts ofNew, RequestCounts ofOld, int limit) =>
        $"{Subject}took more than {GoDuration.Format(TimeSpan.FromSeconds(RequestCounts.Bounds[limit]))} for "
            + $"{Part(Above(ofNew, limit), ofNew.Buckets.Sum(), " responses")}, "
            + $"the old ones for {Part(Above(ofOld, limit), ofOld.Buckets.Sum())}";

    /// <summary>
    /// A one-sided conditional test of two rates. If the new rate were just tolerable, each bad response would be of a
    /// new task with a known chance. Chernoff's bound limits the chance of at least the observed number.
    /// </summary>
    private static bool IsWorse(long badNew, long allNew, long badOld, long allOld, double leastMore)
    {
        if (allNew < LeastRequests || allOld < LeastRequests || badNew < LeastFailures) return false;
        if (((double)badNew / allNew) - ((double)badOld / allOld) < leastMore) return false;
        double expected = Tolerance * allNew / ((Tolerance * allNew) + allOld);
        double seen = (double)badNew / (badNew + badOld);
        if (seen <= expected) return false;
        double surprise = badNew * Math.Log(seen / expected);
        if (badOld > 0) surprise += badOld * Math.Log((1 - seen) / (1 - expected));
        return surprise > -Math.Log(Significance);
    }

    private static long Above(RequestCounts counts, int bucket) => counts.Buckets.Skip(bucket + 1).Sum();

    private static string Part(long some, long all, string noun = "") =>
        string.Create(CultureInfo.InvariantCulture, $"{some} of {all}{noun} ({100.0 * some / all:0.#}%)");
}
