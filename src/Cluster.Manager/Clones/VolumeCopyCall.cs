using Cluster.Manager.Api;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Manager.Volumes;
using Cluster.Model.Clones;
using Cluster.Model.Objects;
using Cluster.Store;
using Grpc.Core;

namespace Cluster.Manager.Clones;

/// <summary>Passes a client's request to copy a volume for a clone to the node, with the labels that make it the clone's.</summary>
internal sealed class VolumeCopyCall(NodeExec nodes, Observed<StoreSnapshot> committed)
{
    private const string NoClone = "the clone has expired, was removed, or has already started";

    /// <param name="view">A state that has the clone, which the client has just created.</param>
    public async Task RunAsync(
        StoreView view,
        NodeId node,
        V1.VolumeRequest request,
        IAsyncStreamReader<V1.ExecInput> input,
        IAsyncStreamWriter<V1.ExecOutput> output,
        CancellationToken ct
    )
    {
        StackId id = new(ControlService.ReadId(request.CloneId, "clone_id"));
        CloneNames names = new(FindUnfilled(view, id) ?? throw Replies.Refused(ErrorKind.FailedPrecondition, NoClone));
        if (request.NewVolume != names.Of(request.Volume))
        {
            throw Replies.Refused(ErrorKind.Invalid, $"new_volume: must be {names.Of(request.Volume)}");
        }

        if (request.Places.Count > 0 || request.NewVolumes.Count > 0)
        {
            throw Replies.Refused(
                ErrorKind.Invalid,
                "places: must be empty; CreateClone copies several volumes at one instant"
            );
        }

        request.Labels.Clear();
        request.Labels.Add(names.VolumeLabels.Items);

        // Nothing would delete a copy that is completed after its clone is gone.
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task copying = nodes.RunAsync(VolumeDataService.StartOf(node, request), input, output, ending.Token);
        Task removal = committed.WhenAsync(
            now => now.Version >= view.Version && now.GetStack(id) is not { Removing: false },
            ending.Token
        );
        Task first = await Task.WhenAny(copying, removal);
        await ending.CancelAsync();
        await Task.WhenAll(copying, removal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
        if (first == removal)
        {
            throw Replies.Refused(ErrorKind.FailedPrecondition, NoClone);
        }
    }

    private static StackRecord? FindUnfilled(StoreView view, StackId id) =>
        view.GetStack(id) is { Removing: false, CloneInfo.IsStarted: false } clone ? clone : null;
}
