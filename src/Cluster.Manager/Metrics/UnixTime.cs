using Cluster.Model.Time;

namespace Cluster.Manager.Metrics;

/// <summary>Converts times to the values of Prometheus' timestamp metrics.</summary>
internal static class UnixTime
{
    /// <summary>Returns the seconds since 1970, or 0 for no time.</summary>
    public static double Of(ClusterTime? time) =>
        time is { IsNone: false } known ? (known.ToUtc() - DateTime.UnixEpoch).TotalSeconds : 0;
}
