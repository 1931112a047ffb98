using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Grpc.Core;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Images;

/// <summary>
/// Decides what a name stands for when several managers have built or loaded an image under it: the image that got the
/// name last, by the managers' clocks. Thread-safe.
/// </summary>
/// <param name="self">This manager's node.</param>
/// <param name="findHereAsync">Returns the image that was built or loaded here under a name, if there is one.</param>
/// <param name="channelTo">Returns the channel to the manager at an address.</param>
/// <param name="timeProvider">Measures the timeout for other managers.</param>
internal sealed class NewestImageFinder(
    NodeId self,
    Func<string, CancellationToken, Task<Image?>> findHereAsync,
    Func<string, ChannelBase> channelTo,
    TimeProvider timeProvider
)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns null unless another manager has reported the name, and some manager can tell its image.</summary>
    public async Task<ResolvedImage?> FindAsync(
        IEnumerable<NodeRecord> managers,
        ImageReference image,
        CancellationToken ct
    )
    {
        string key = ImageReference.KeyOf(image.Familiar);
        NodeRecord[] others = [.. managers.Where(node => node.Id != self && node.Description.Images.Contains(key))];
        if (others.Length == 0)
        {
            return null;
        }

        Answer[] answers = await Task.WhenAll(others.Select(node => AskAsync(node, image.Familiar, ct)));
        Image? here = await findHereAsync(image.Familiar, ct);
        Image? newest = answers
            .Select(static answer => answer.Image)
            .Prepend(here)
            .OfType<Image>()
            .MaxBy(static found => found.NamedAtTicks);
        if (newest is null)
        {
            return null;
        }

        ResolvedImage resolved = new() { Reference = $"{image.Familiar}@{newest.Digest}" };
        if (Array.Find(answers, static answer => !answer.IsKnown) is { } silent)
        {
            resolved.Warning =
                $"{image.Familiar}: manager {silent.Manager.Spec.Name} has an image of this name too, and cannot be "
                + "asked whether that is newer; the cluster uses the newest image of the other managers";
        }

        return resolved;
    }

    private async Task<Answer> AskAsync(NodeRecord manager, string name, CancellationToken ct)
    {
        if (manager.Status.State == NodeState.Down)
        {
            return new Answer(manager, IsKnown: false);
        }

        try
        {
            V1.Images.ImagesClient client = new(channelTo(manager.Manager!.Address));
            using CancellationTokenSource timeout = new(Timeout, timeProvider);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
            ListImagesResponse all = await client.ListImagesAsync(new(), cancellationToken: either.Token);
            return new Answer(manager, IsKnown: true, all.Images.FirstOrDefault(image => image.Reference == name));
        }
        catch (RpcException)
        {
            // The manager is unreachable, or runs a release that does not answer this call.
            return new Answer(manager, IsKnown: false);
        }
    }

    private sealed record Answer(NodeRecord Manager, bool IsKnown, Image? Image = null);
}
