using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>What is known about the responses of both versions of an update. Statuses are <see cref="ProbeStatus"/>.</summary>
internal readonly record struct ResponseEvidence
{
    /// <summary>Visitors' requests to the new version.</summary>
    public RequestCounts New { get; init; }

    /// <summary>Visitors' requests to the old version.</summary>
    public RequestCounts Old { get; init; }

    /// <summary>The part of <see cref="Old"/> since the new version became suspect.</summary>
    public RequestCounts OldMeanwhile { get; init; }

    /// <summary>The new version's best response to a test request so far, or its latest failure.</summary>
    public int NewStatus { get; init; }

    /// <summary>The old version's response to a test request now. Unknown once it gets no traffic.</summary>
    public int OldStatus { get; init; }

    /// <summary>The old version's best response to a test request, unless that was a failure.</summary>
    public int BaselineStatus { get; init; }

    /// <summary>Whether the test request went worse than it did for the old version. A new login is not worse.</summary>
    public bool IsProbeWorse
    {
        get
        {
            if (ProbeStatus.IsFailure(NewStatus))
            {
                return BaselineStatus != ProbeStatus.Unknown;
            }

            bool isRefused = ProbeStatus.IsClientError(NewStatus) && NewStatus != ProbeStatus.Unauthorized;
            return isRefused && ProbeStatus.IsSuccess(BaselineStatus);
        }
    }

    /// <summary>Whether something has gone wrong, and no visitor has been served by the new version.</summary>
    public bool IsSuspect => New.Served == 0 && (New.Total > 0 || IsProbeWorse);

    /// <summary>Returns the better of two statuses, or the second if they are equally good.</summary>
    public static int Best(int one, int other) => RankOf(one) > RankOf(other) ? one : other;

    /// <summary>Adds the results of the latest test requests.</summary>
    public ResponseEvidence WithProbes(bool newServes, int newStatus, int oldStatus)
    {
        // A failure outlasts a gap in the reports, but not the tasks that had it.
        int earlier = ProbeStatus.IsFailure(NewStatus) && !newServes ? ProbeStatus.Unknown : NewStatus;
        return this with
        {
            NewStatus = Best(earlier, newStatus),
            OldStatus = oldStatus,
            BaselineStatus = ProbeStatus.IsFailure(oldStatus) ? BaselineStatus : Best(oldStatus, BaselineStatus),
        };
    }

    private static int RankOf(int status) =>
        status switch
        {
            ProbeStatus.Unknown => 0,
            _ when ProbeStatus.IsFailure(status) => 1,
            _ when ProbeStatus.IsClientError(status) => 2,
            _ => 3,
        };
}
