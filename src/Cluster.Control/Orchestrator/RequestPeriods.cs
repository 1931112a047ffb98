using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// The requests of new and old tasks that serve side by side, in periods with one division of the traffic each. Plain
/// sums would blame the new tasks for trouble that hits both sides late, when the new ones have a larger share.
/// </summary>
internal sealed class RequestPeriods
{
    private const int MaxPeriods = 64;

    private readonly List<(RequestCounts New, RequestCounts Old)> _ended = [];
    private (RequestCounts New, RequestCounts Old) _present;

    public void Add(RequestCounts ofNew, RequestCounts ofOld) =>
        _present = (_present.New + ofNew, _present.Old + ofOld);

    public void BeginNext()
    {
        if (WeightOf(_present) > 0) _ended.Add(_present);
        if (_ended.Count > MaxPeriods) _ended.RemoveAt(0);
        _present = default;
    }

    /// <summary>
    /// Returns counts in which each period has the same weight on both sides. Those of a single period are unchanged,
    /// and a period in which one side had no requests is left out.
    /// </summary>
    public (RequestCounts New, RequestCounts Old) Weigh()
    {
        (RequestCounts New, RequestCounts Old)[] all = [.. _ended.Append(_present).Where(one => WeightOf(one) > 0)];
        if (all.Length == 0) return default;
        return (Mean([.. all.Select(static one => (one.New, WeightOf(one)))]),
            Mean([.. all.Select(static one => (one.Old, WeightOf(one)))]));
    }

    /// <summary>Mantel and Haenszel's weight: a period says about as much as its smaller side.</summary>
    private static double WeightOf((RequestCounts New, RequestCounts Old) period) =>
        period.New.Total > 0 && period.Old.Total > 0 ? 1 / ((1.0 / period.New.Total) + (1.0 / period.Old.Total)) : 0;

    /// <summary>The total is Kish's effective sample size, so that the result claims no more certainty.</summary>
    private static RequestCounts Mean((RequestCounts Counts, double Weight)[] periods)
    {
        double weight = periods.Sum(static one => one.Weight);
        double total = weight * weight / periods.Sum(static one => one.Weight * one.Weight / one.Counts.Total);
        IEnumerable<long> buckets = Enumerable.Range(0, periods.Max(static one => one.Counts.Buckets.Count))
            .Select(i => Part(counts => i < counts.Buckets.Count ? counts.Buckets[i] : 0));
        return new((long)Math.Round(total), Part(static counts => counts.Failed), [.. buckets]);

        long Part(Func<RequestCounts, long> of) =>
            (long)Math.Round(total / weight * periods.Sum(one => one.Weight * of(one.Counts) / one.Counts.Total));
    }
}
