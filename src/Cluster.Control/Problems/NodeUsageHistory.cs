namespace Cluster.Control.Problems;

/// <summary>What one node has told this leader about its disk and its CPUs.</summary>
internal sealed class NodeUsageHistory
{
    /// <summary>A node is busy from the first share on, and until it falls below the second.</summary>
    public const double BusyShare = 0.9;
    private const double CalmShare = 0.8;

    /// <summary>A busy node may miss a question or two.</summary>
    private const int MaxUnanswered = 3;

    private int _unanswered = MaxUnanswered;

    /// <summary>Whether the node has answered lately. If not, the other members mean nothing.</summary>
    public bool IsCurrent => _unanswered < MaxUnanswered;

    public double DiskShare { get; private set; }

    public bool IsBusy { get; private set; }

    /// <summary>Since when <see cref="IsBusy"/> has had its value.</summary>
    public ClusterTime Since { get; private set; }

    public void NoteQuestion()
    {
        if (!IsCurrent)
        {
            Since = default;
        }

        _unanswered = Math.Min(MaxUnanswered, _unanswered + 1);
    }

    public void Take(NodeSample sample, ClusterTime now)
    {
        _unanswered = 0;
        DiskShare = sample.DiskShare;
        bool isBusy = sample.CpuShare >= (IsBusy ? CalmShare : BusyShare);
        if (isBusy != IsBusy || Since.IsNone)
        {
            IsBusy = isBusy;
            Since = now;
        }
    }
}
