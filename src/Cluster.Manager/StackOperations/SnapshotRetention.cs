using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Model.Objects;

namespace Cluster.Manager.StackOperations;

/// <summary>
/// Finds the snapshots of deployments that a stack no longer lists. It goes by their names, so it also finds those of
/// interrupted deployments, and those on nodes that were down the last time.
/// </summary>
internal static partial class SnapshotRetention
{
    public static string NewName(string stack, int revision, UInt128 random) =>
        string.Create(CultureInfo.InvariantCulture, $"stack-{stack}-r{revision}-{(uint)random:x8}");

    public static bool IsExpired(StackRecord stack, string snapshot)
    {
        Match name = NamePattern().Match(snapshot);
        if (name.Groups["stack"].Value != stack.Name)
        {
            return false;
        }

        // A snapshot of the current revision may belong to a deployment that is about to be sent.
        int revision = int.Parse(name.Groups["revision"].Value, CultureInfo.InvariantCulture);
        return revision < stack.Revision.Number && stack.Snapshots.All(kept => kept.Name != snapshot);
    }

    [GeneratedRegex("^stack-(?<stack>.+)-r(?<revision>[0-9]{1,9})-[0-9a-f]{8}$", RegexOptions.None, 1000)]
    private static partial Regex NamePattern();
}
