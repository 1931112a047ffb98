namespace Cluster.Model.Addresses;

/// <summary>
/// Something that <c>network verify</c> has found and the node cannot repair. The released API lists it as a line among
/// the repaired differences, and only this type knows the form of that line.
/// </summary>
/// <param name="Description">What is in the way, and the remedy.</param>
/// <param name="BlocksTraffic">False if it affects only the fast path.</param>
public sealed record NetworkObstacle(string Description, bool BlocksTraffic)
{
    private const string Prefix = "in the way: ";
    private const string OnlySlower = " (only the fast path is affected)";

    public string ToLine() => Prefix + Description + (BlocksTraffic ? "" : OnlySlower);

    /// <summary>Returns null for the line of a repaired difference.</summary>
    public static NetworkObstacle? FromLine(string line)
    {
        if (!line.StartsWith(Prefix, StringComparison.Ordinal))
        {
            return null;
        }

        string text = line[Prefix.Length..];
        return text.EndsWith(OnlySlower, StringComparison.Ordinal)
            ? new NetworkObstacle(text[..^OnlySlower.Length], BlocksTraffic: false)
            : new NetworkObstacle(text, BlocksTraffic: true);
    }
}
