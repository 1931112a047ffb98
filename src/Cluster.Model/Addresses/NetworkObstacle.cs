namespace Cluster.Model.Addresses;

/// <summary>The lines in the result of <c>network verify</c> that name what a node cannot repair.</summary>
public static class NetworkObstacle
{
    private const string Prefix = "in the way: ";
    private const string OnlySlower = " (only the fast path is affected)";

    public static string Blocking(string obstacle) => Prefix + obstacle;

    public static string OfFastPath(string obstacle) => Prefix + obstacle + OnlySlower;

    public static bool IsObstacle(string line) => line.StartsWith(Prefix, StringComparison.Ordinal);

    public static bool BlocksTraffic(string line) =>
        IsObstacle(line) && !line.EndsWith(OnlySlower, StringComparison.Ordinal);
}
