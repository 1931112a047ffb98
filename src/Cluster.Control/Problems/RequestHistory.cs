namespace Cluster.Control.Problems;

/// <summary>
/// The latest requests to one service: those of the last minute, and for a quiet site as many older ones as it takes to
/// have a few.
/// </summary>
internal sealed class RequestHistory
{
    public const int EnoughRequests = 10;

    public static readonly TimeSpan LongestWindow = TimeSpan.FromHours(1);

    private static readonly TimeSpan ShortestWindow = TimeSpan.FromMinutes(1);

    private readonly List<RequestRound> _rounds = [];

    public void Add(RequestRound round)
    {
        _rounds.Add(round);
        while (round.Until - _rounds[0].Until >= ShortestWindow)
        {
            if (_rounds.Skip(1).Sum(static one => one.Total) < EnoughRequests)
            {
                return;
            }

            _rounds.RemoveAt(0);
        }
    }

    /// <summary>Sums the rounds that began at <paramref name="since"/> or later.</summary>
    public RequestWindow Sum(ClusterTime since, ClusterTime now)
    {
        RequestRound[] rounds = [.. _rounds.Where(round => round.From >= since && now - round.Until < LongestWindow)];
        RequestRound[] failing = [.. rounds.Where(static round => round.Failed > 0)];
        return new(
            rounds.Sum(static round => round.Total),
            failing.Sum(static round => round.Failed),
            failing.Length == 0 ? TimeSpan.Zero : failing[^1].Until - failing[0].Until
        );
    }
}

/// <summary>The requests that all nodes have counted between two rounds of questions.</summary>
internal sealed record RequestRound(ClusterTime From, ClusterTime Until, long Total, long Failed);

/// <param name="FailingFor">The time between the first and the last round with a failure.</param>
internal readonly record struct RequestWindow(long Total, long Failed, TimeSpan FailingFor)
{
    public double FailedShare => Total == 0 ? 0 : (double)Failed / Total;
}
