using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Grpc.Core;

namespace Cluster.Cli.Stacks.Snapshots;

/// <summary>
/// Removes the snapshots of deployments that a stack no longer lists. It goes by their names, so it also finds those of
/// killed commands, and those on nodes that were down the last time.
/// </summary>
internal static partial class SnapshotRetention
{
    public static string NewName(string stack, int revision, UInt128 random) =>
        string.Create(CultureInfo.InvariantCulture, $"stack-{stack}-r{revision}-{(uint)random:x8}");

    public static bool IsExpired(Stack stack, string snapshot)
    {
        Match name = NamePattern().Match(snapshot);
        if (name.Groups["stack"].Value != stack.Name)
        {
            return false;
        }

        // A snapshot of the current revision may belong to a deployment that is about to be sent.
        int revision = int.Parse(name.Groups["revision"].Value, CultureInfo.InvariantCulture);
        return revision < stack.Revision?.Number && stack.Snapshots.All(kept => kept.Name != snapshot);
    }

    /// <summary>Only warns of failures, because the deployment has happened.</summary>
    public static async Task ApplyAsync(DaemonConnection daemon, Stack stack, CancellationToken ct)
    {
        try
        {
            foreach (VolumeNode node in await VolumeNode.ListAsync(daemon, new ListNodeVolumesRequest(), ct))
            {
                foreach (NodeSnapshot expired in node.Found.Snapshots.Where(one => IsExpired(stack, one.Name)))
                {
                    await StackVolumes.RemoveAsync([new StackVolume(expired.Volume, node, [], [])], expired.Name);
                }
            }
        }
        catch (Exception e) when (e is CliException or RpcException && !ct.IsCancellationRequested)
        {
            await daemon.WarnAsync($"older snapshots were not removed: {StackVolumes.ReasonOf(e)}");
        }
    }

    [GeneratedRegex("^stack-(?<stack>.+)-r(?<revision>[0-9]{1,9})-[0-9a-f]{8}$", RegexOptions.None, 1000)]
    private static partial Regex NamePattern();
}
