using System.Globalization;
using Cluster.Model.Routes;

namespace Cluster.Model.Scaling;

/// <summary>
/// The result of the test request that a proxy sends to a task of a new release: an HTTP status, or a constant here.
/// </summary>
public static class ProbeStatus
{
    public const int Unknown = 0;
    public const int NoResponse = -1;
    public const int Unauthorized = 401;

    private const int Unavailable = 503;
    private const int MaxStatus = 999;

    /// <summary>Whether test requests can follow the route.</summary>
    public static bool CanFollow(RouteSpec route) =>
        route is { IsStream: false, Servers: null } && route.ReachesTasks();

    public static bool IsSuccess(int status) => status is >= 100 and < 400;

    public static bool IsClientError(int status) => status is >= 400 and < 500;

    public static bool IsFailure(int status) => status is NoResponse or >= 500;

    /// <summary>Whether this is how a program responds while it is still starting.</summary>
    public static bool MayBeStarting(int status) => status is NoResponse or Unavailable;

    /// <summary>Treats a value that no proxy reports as unknown.</summary>
    public static int Sanitize(int status) => status is NoResponse or (>= 100 and <= MaxStatus) ? status : Unknown;

    public static string Describe(int status) =>
        status == NoResponse ? "no response" : string.Create(CultureInfo.InvariantCulture, $"status {status}");
}
