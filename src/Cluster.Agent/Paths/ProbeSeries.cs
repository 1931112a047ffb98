using System.Numerics;

namespace Cluster.Agent.Paths;

/// <summary>The probes of one size on one path, and which of them were answered. Times are in ticks.</summary>
internal sealed class ProbeSeries
{
    /// <summary>This many unanswered probes in a row are an outage. Fewer are loss.</summary>
    private const int OutageProbes = 5;

    private const int LongestRoundTrip = 8;
    private const int HistoryLength = 64;

    private readonly Queue<long> _unanswered = new();
    private long _roundTrip = 1;

    /// <summary>A bit for each recent probe, set if it was lost. The lowest is the newest.</summary>
    private ulong _history;
    private int _historyCount;

    public bool HasAnswered => _historyCount > 0;

    /// <summary>How often a loss has begun in the recent probes.</summary>
    public int LossEpisodes => BitOperations.PopCount(_history & ~(_history >> 1));

    public int LossPercent => 100 * BitOperations.PopCount(_history) / Math.Max(_historyCount, 1);

    /// <summary>Whether one of the last 16 probes was lost.</summary>
    public bool HasFreshLoss => (_history & ushort.MaxValue) != 0;

    public bool IsOverdue(long now) => _unanswered.TryPeek(out long sent) && now - sent >= _roundTrip;

    public bool IsSilent(long now) =>
        _unanswered.Count >= OutageProbes && now - _unanswered.ElementAt(OutageProbes - 1) >= _roundTrip;

    public void Sent(long now)
    {
        _unanswered.Enqueue(now);
        if (_unanswered.Count > OutageProbes + LongestRoundTrip)
            _unanswered.Dequeue();
    }

    public void Answered(long sent, long now)
    {
        if (!_unanswered.Contains(sent))
            return;

        int lost = 0;
        while (_unanswered.Dequeue() != sent)
            lost++;
        if (lost >= OutageProbes || !HasAnswered)
            lost = 0;

        ulong lostBits = (1UL << lost) - 1;
        _history = ((_history << lost) | lostBits) << 1;
        _historyCount = Math.Min(_historyCount + lost + 1, HistoryLength);

        // One slow answer makes the series patient at once. It takes several quick ones to undo that.
        _roundTrip = Math.Clamp(Math.Max(now - sent, _roundTrip - 1), 1, LongestRoundTrip);
    }
}
