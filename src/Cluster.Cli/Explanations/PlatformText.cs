using Cluster.Client.Explanations;
using Cluster.Model.Placement;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Explanations;

/// <summary>
/// Points to the architecture when tasks fail in a mixed cluster, and the scheduler could not know the image's
/// platforms. An image for another architecture starts, and then only exits with "exec format error".
/// </summary>
internal static class PlatformText
{
    public static async Task<string[]> ExplainAsync(
        DaemonConnection daemon,
        ServiceSpec service,
        IReadOnlyList<TaskDiagnosis> troubles,
        CancellationToken ct
    )
    {
        // Each node makes the image for backups itself.
        string image = service.Container.Image;
        bool isKnown = !service.Placement.Platforms.IsEmpty || image == VolumeSnapshotNames.ResticImage;
        if (isKnown || !troubles.Any(static trouble => trouble.Ended is not null))
        {
            return [];
        }

        var nodes = (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel());
        if (NodeArchitectures.DescribeIfMixed(nodes) is not { } architectures)
        {
            return [];
        }

        return
        [
            $"the platforms of its image are unknown, so tasks may go to nodes that cannot run it (the cluster has {architectures})",
            $"  'cluster service update --image {image} {service.Name}' looks them up again",
        ];
    }
}
