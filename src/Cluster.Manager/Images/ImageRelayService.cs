using System.Security.Cryptography;
using Cluster.Api.V1;
using Cluster.Control.Images;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Manager.Registries;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Store;
using Grpc.Core;
using NodeRole = Cluster.Model.States.NodeRole;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Images;

/// <summary>
/// Serves nodes that lack an image. Its parts are relayed from nodes that have it, over the same path as exec output.
/// If no node has it, the node pulls from the registry and gets the credentials here.
/// </summary>
internal sealed class ImageRelayService(NodeExec nodes, Observed<StoreSnapshot> committed, Authorizer authorizer, RegistryLookup registries)
    : ImageRelay.ImageRelayBase
{
    /// <summary>Reads a state that includes every change committed before the call.</summary>
    public required Func<CancellationToken, Task<StoreSnapshot>> ReadLatestAsync { get; init; }

    public override Task<GetRegistryResponse> GetRegistry(GetRegistryRequest request, ServerCallContext context) =>
        registries.AnswerAsync(committed.Current, AskerOf(context), request, context.CancellationToken);

    public override async Task ReadImage(ReadImageRequest request, IServerStreamWriter<ImagePart> responseStream, ServerCallContext context)
    {
        NodeId asker = AskerOf(context);
        request.Pull = false; // a node must not make others pull
        if (request.Fallback)
        {
            await ReadFromAnyNodeAsync(asker, request, responseStream, context.CancellationToken);
            return;
        }

        string key = ImageReference.KeyOf(request.Reference);
        if (IsClosedTo(committed.Current, asker, request.Reference))
        {
            // NotFound makes the node ask the registry itself.
            throw new RpcException(new Status(
                StatusCode.NotFound,
                "its registry requires a login, so only managers and nodes that are assigned a task with an image from there get it"));
        }

        NodeRecord[] having = [.. committed.Current.Nodes.Where(node => node.Id != asker && node.Description.Images.Contains(key))];
        NodeRecord[] all = [.. PeerSources.Among(having, request.Reference)];
        NodeRecord[] holders = [.. all.Where(node => node.Status.State == NodeState.Ready)];
        RandomNumberGenerator.Shuffle<NodeRecord>(holders); // all that lack it come at once
        string reason = all.Length > 0 ? $"node {all[0].Spec.Name} has it, but is not connected"
            : having.Length > 0 ? $"only worker {having[0].Spec.Name} has it, and image names are resolved only by managers: load it on a manager"
            : ImageErrors.NoHolder;
        if (await RelayAsync(holders, reason, request, responseStream, context.CancellationToken) is not { } error) return;

        // While a node has this image, a registry's image of the same name must not be used instead.
        throw new RpcException(new Status(all.Length == 0 ? StatusCode.NotFound : StatusCode.Unavailable, error));
    }

    /// <summary>The node deletes what is not listed, so the response must not come from a manager that is behind.</summary>
    public override Task<FindNeededImagesResponse> FindNeededImages(FindNeededImagesRequest request, ServerCallContext context) =>
        Api.Replies.Of(async () =>
        {
            HashSet<string> keys = [.. request.Keys];
            StoreSnapshot view = await ReadLatestAsync(context.CancellationToken);
            IEnumerable<V1.NeededImage> needed = NeededImages.Of(view)
                .Select(static (image, rank) => new V1.NeededImage { Key = image.Key, User = image.User, Rank = rank });
            return new FindNeededImagesResponse { Images = { needed.Where(image => keys.Contains(image.Key)) } };
        });

    private async Task ReadFromAnyNodeAsync(NodeId asker, ReadImageRequest request, IServerStreamWriter<ImagePart> output, CancellationToken ct)
    {
        StoreSnapshot view = committed.Current;
        if (ImageReference.Parse(request.Reference) is not { IsOk: true, Value.Digest: { } digest } || !FallbackSources.IsOpenTo(view, asker, digest))
            throw new RpcException(new Status(StatusCode.NotFound, "a node gets a registry's image from other nodes only if its tasks need it"));

        IReadOnlyList<NodeRecord> sources = FallbackSources.Of(view, asker, digest, new Random(RandomNumberGenerator.GetInt32(int.MaxValue)));
        if (await RelayAsync(sources, ImageErrors.NoHolder, request, output, ct) is not null)
            throw new RpcException(new Status(StatusCode.NotFound, ImageErrors.NoHolder));
    }

    /// <summary>Relays the part from the first node that has it.</summary>
    /// <returns>Null on success. Otherwise the last node's error, or <paramref name="reason"/> if there are no nodes.</returns>
    private async Task<string?> RelayAsync(
        IEnumerable<NodeRecord> holders, string reason, ReadImageRequest request, IServerStreamWriter<ImagePart> output, CancellationToken ct)
    {
        foreach (NodeRecord holder in holders)
        {
            bool hasBegun = false;
            ExecStart start = new() { NodeId = holder.Id.ToString(), ReadImage = request };
            string? error = await nodes.ReadAsync(start, async (data, token) =>
            {
                hasBegun = true;
                await output.WriteAsync(new ImagePart { Data = data }, token);
            }, ct);
            if (error is null) return null;
            if (hasBegun) throw new RpcException(new Status(StatusCode.Unavailable, $"node {holder.Spec.Name} aborted the transfer: {error}"));
            reason = error;
        }

        return reason;
    }

    private NodeId AskerOf(ServerCallContext context) =>
        authorizer.CallerOf(context).NodeId ?? throw new RpcException(new Status(StatusCode.Unauthenticated, "only a node lacks images"));

    /// <summary>
    /// Whether the image needs a registry login that the node does not get. Docker's registry is exempt: it also covers
    /// all names without a registry, such as locally built images, and those are for all nodes.
    /// </summary>
    internal static bool IsClosedTo(StoreSnapshot view, NodeId node, string reference) =>
        ImageReference.Parse(reference) is { IsOk: true, Value: { IsDockers: false } image } && LoginGrants.IsDenied(view, node, image);
}
