using Cluster.Model;
using Cluster.Model.Images;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Grpc.Core;

namespace Cluster.Cli.Images;

/// <summary>Tells the user about images that are in no registry and would not survive the loss of one node.</summary>
internal static class ImageCopyReport
{
    /// <summary>The copy begins with the deployment, so it is usually complete before the wait begins.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns a line for each image of the service that has too few copies.</summary>
    public static async Task<IEnumerable<string>> DescribeAsync(
        DaemonConnection daemon,
        ServiceSpec service,
        CancellationToken ct
    ) => Find(await ListNodesAsync(daemon, ct), [service]).Select(Describe);

    /// <summary>Ends a deployment: waits for the second copies that are on their way, and warns of missing ones.</summary>
    public static async Task WaitAsync(
        DaemonConnection daemon,
        CliContext context,
        IReadOnlyList<ServiceSpec> services,
        CancellationToken ct
    )
    {
        IEnumerable<string> warnings;
        try
        {
            warnings = (await WaitForCopiesAsync(daemon, context.Time, services, ct)).Select(Describe);
        }
        catch (Exception e) when (e is RpcException or CliException && !ct.IsCancellationRequested)
        {
            // The deployment itself has succeeded.
            warnings = [$"cannot tell whether the images are on two nodes: {ErrorText.Describe(e)}"];
        }

        foreach (string warning in warnings)
        {
            await context.Error.WriteLineAsync($"warning: {warning}");
        }
    }

    private static async Task<Finding[]> WaitForCopiesAsync(
        DaemonConnection daemon,
        TimeProvider time,
        IReadOnlyList<ServiceSpec> services,
        CancellationToken ct
    )
    {
        long begun = time.GetTimestamp();
        while (true)
        {
            NodeRecord[] nodes = await ListNodesAsync(daemon, ct);
            Finding[] findings = Find(nodes, services);
            bool hasOlderManager = nodes.Any(static node => node.Manager is { FeatureLevel: < FeatureLevels.Third });
            if (hasOlderManager || !findings.Any(IsOnItsWay) || time.GetElapsedTime(begun) >= MaxWait)
            {
                return findings;
            }

            await Task.Delay(PollPeriod, time, ct);
        }
    }

    private static async Task<NodeRecord[]> ListNodesAsync(DaemonConnection daemon, CancellationToken ct) =>
        [.. (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel())];

    private static Finding[] Find(NodeRecord[] nodes, IReadOnlyList<ServiceSpec> services)
    {
        ImageHolders holders = new(nodes);
        return
        [
            .. from name in services.SelectMany(static service => service.Container.Images()).Distinct()
            where name != VolumeSnapshotNames.ResticImage // each node makes this image itself
            let image = ImageReference.Parse(name)
            where image.IsOk
            from shortage in holders.FindShortages(image.Value.Key)
            select new Finding(image.Value, shortage),
        ];
    }

    private static bool IsOnItsWay(Finding finding) =>
        finding is { Image.Digest: not null, Shortage.CanBeCopied: true } && !MayBeRefused(finding);

    /// <summary>Workers get no image with the name of a private registry that their tasks do not need.</summary>
    private static bool MayBeRefused(Finding finding) =>
        !finding.Image.IsDockers && finding.Shortage.Targets.All(static node => node.Manager is null);

    private static string Describe(Finding finding)
    {
        string image = HumanText.ImageName(finding.Image.Familiar);
        if (finding.Shortage.Holder is not { } holder)
        {
            string down = string.Join(", ", finding.Shortage.Down.Select(static node => node.Name));
            return $"image {image} is only on nodes that are down ({down}): start one, or build or load it again";
        }

        return $"image {image} is only on node {holder.Name}, and would be lost with it: {Advise(finding)}";
    }

    private static string Advise(Finding finding)
    {
        if (finding.Image.Digest is null)
        {
            return "only images with a digest are copied, so build or load it on a manager and deploy it again";
        }

        if (finding.Shortage.Targets.Count == 0)
        {
            return "no other node of its platform is ready for a copy";
        }

        return MayBeRefused(finding)
            ? "workers get no spare copy if its registry has a login, so push it there"
            : "the copy to a second node is not complete; the leader's log shows failed attempts";
    }

    private sealed record Finding(ImageReference Image, ImageShortage Shortage);
}
