using System.Globalization;
using Cluster.Model.Parsing;
using Cluster.Model.Scaling;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Judges a new version that has not served a single request. Pure. A good version must pass, so a few requests count
/// only if the old version did better, and a test request alone counts only if it keeps getting 5xx or no response.
/// </summary>
internal static class ResponseRules
{
    /// <summary>The failed requests that are needed if the test request does not contradict them.</summary>
    private const int MinConfirmed = 3;

    private const int MinUnconfirmed = 5;

    /// <summary>Scanners cause bursts of 404, so more are needed if the test request succeeds.</summary>
    private const int MinContradicted = 10;

    /// <summary>From this many requests on, failing all of them is no accident even if the old version failed half.</summary>
    private const int ManyRequests = 20;

    /// <summary>A program may fail its first requests while it warms up.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ErrorPatience = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StartPatience = TimeSpan.FromMinutes(1);

    /// <summary>Returns how long an update waits for a suspect version to serve something.</summary>
    public static TimeSpan PatienceWith(ResponseEvidence evidence, UpdatePolicy policy)
    {
        if (!evidence.IsProbeWorse)
        {
            return WarmUp;
        }

        TimeSpan patience = ProbeStatus.MayBeStarting(evidence.NewStatus) ? StartPatience : ErrorPatience;
        return policy.Monitor > patience ? policy.Monitor : patience;
    }

    /// <summary>Returns why a suspect version has failed, or null if that is not clear.</summary>
    /// <param name="suspectFor">How long it has been suspect.</param>
    public static string? FindFault(ResponseEvidence evidence, TimeSpan suspectFor, UpdatePolicy policy)
    {
        if (suspectFor < WarmUp || FailsOnBothSides(evidence))
        {
            return null;
        }

        if (FailsEveryRequest(evidence))
        {
            return $"{DescribeNew(evidence.New)}, {DescribeOld(evidence)}";
        }

        TimeSpan patience = PatienceWith(evidence, policy);
        if (!evidence.IsProbeWorse || !ProbeStatus.IsFailure(evidence.NewStatus) || suspectFor < patience)
        {
            return null;
        }

        return $"{RequestComparison.Subject}failed the test requests for {GoDuration.Format(patience)} with "
            + $"{ProbeStatus.Describe(evidence.NewStatus)}, the old ones responded with "
            + ProbeStatus.Describe(evidence.BaselineStatus);
    }

    /// <summary>
    /// Returns why an update that has replaced all tasks has not succeeded, although the old version is not known to be
    /// better. Null if the new version has served a request, or has had too few.
    /// </summary>
    public static string? FindOutage(ResponseEvidence evidence)
    {
        bool isOutage = evidence.New.Served == 0 && evidence.New.Failed >= MinUnconfirmed;
        return isOutage ? $"{DescribeNew(evidence.New)}, and the old ones are not known to do better" : null;
    }

    /// <summary>Says what is known about an update that could not be judged. Empty if it could.</summary>
    public static string DescribeDoubt(ResponseEvidence evidence)
    {
        RequestCounts counts = evidence.New;
        bool hasEnough = counts.Total >= RequestComparison.LeastRequests;
        bool isComparable = evidence.Old.Total >= RequestComparison.LeastRequests;
        bool rarelyFails = counts.Failed * 100 < counts.Total;
        if (hasEnough && counts.Served > 0 && (isComparable || rarelyFails))
        {
            return "";
        }

        string heading = hasEnough && isComparable ? "no verdict" : "too little traffic for a verdict";
        string requests = string.Create(
            CultureInfo.InvariantCulture,
            $"the new tasks served {counts.Served} of {counts.Total} requests, "
                + $"the old ones {evidence.Old.Served} of {evidence.Old.Total}"
        );
        return $"{heading}: {requests}{DescribeProbe(evidence)}";
    }

    private static string DescribeProbe(ResponseEvidence evidence)
    {
        if (evidence.NewStatus == ProbeStatus.Unknown)
        {
            return "";
        }

        string probe = $"; a test request got {ProbeStatus.Describe(evidence.NewStatus)}";
        return evidence.IsProbeWorse
            ? $"{probe}, but {ProbeStatus.Describe(evidence.BaselineStatus)} from the old tasks"
            : probe;
    }

    /// <summary>A database that is down, or a scanner, hits the old tasks too.</summary>
    private static bool FailsOnBothSides(ResponseEvidence evidence)
    {
        bool hasOldBroken = ProbeStatus.IsFailure(evidence.OldStatus) && evidence.BaselineStatus != ProbeStatus.Unknown;
        return hasOldBroken || !DidBetter(evidence.OldMeanwhile, evidence.New);
    }

    private static bool FailsEveryRequest(ResponseEvidence evidence)
    {
        if (!DidBetter(evidence.Old, evidence.New))
        {
            return false;
        }

        long requests = evidence.New.Total;
        bool probeSucceeds = ProbeStatus.IsSuccess(evidence.NewStatus);
        if (IsMostlyErrors(evidence.New))
        {
            bool hasOldResponded = evidence.Old.Served > 0 || evidence.BaselineStatus != ProbeStatus.Unknown;
            return hasOldResponded && requests >= (probeSucceeds ? MinUnconfirmed : MinConfirmed);
        }

        if (evidence.IsProbeWorse)
        {
            return requests >= MinConfirmed;
        }

        if (probeSucceeds)
        {
            return requests >= MinContradicted && evidence.Old.Served >= MinContradicted;
        }

        bool hasNewLogin =
            evidence.NewStatus == ProbeStatus.Unauthorized && evidence.BaselineStatus != ProbeStatus.Unauthorized;
        return !hasNewLogin && requests >= MinUnconfirmed && evidence.Old.Served > 0;
    }

    /// <summary>Whether few of the old version's requests, if it had any, went wrong as the new version's did.</summary>
    private static bool DidBetter(RequestCounts ofOld, RequestCounts ofNew)
    {
        long bad = IsMostlyErrors(ofNew) ? ofOld.Failed : ofOld.Failed + ofOld.Refused;
        int requestsPerBad = ofNew.Total >= ManyRequests ? 2 : 5;
        return bad * requestsPerBad <= ofOld.Total;
    }

    private static bool IsMostlyErrors(RequestCounts counts) => counts.Failed >= counts.Refused;

    private static string DescribeNew(RequestCounts counts)
    {
        string how = IsMostlyErrors(counts) ? "5xx or no response" : "status 4xx";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{RequestComparison.Subject}failed {counts.Total} of {counts.Total} requests ({how})"
        );
    }

    private static string DescribeOld(ResponseEvidence evidence) =>
        evidence.Old.Served > 0
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"the old ones served {evidence.Old.Served} of {evidence.Old.Total}"
            )
            : $"the old ones responded to a test request with {ProbeStatus.Describe(evidence.BaselineStatus)}";
}
