using System.Security.Cryptography;
using Cluster.Api.V1;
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
    public override Task<GetRegistryResponse> GetRegistry(GetRegistryRequest request, ServerCallContext context) =>
        registries.AnswerAsync(committed.Current, AskerOf(context), request, context.CancellationToken);

    public override async Task ReadImage(ReadImageRequest request, IServerStreamWriter<ImagePart> responseStream, ServerCallContext context)
    {
        NodeId asker = AskerOf(context);
        string key = ImageReference.KeyOf(request.Reference);
        if (IsClosedTo(committed.Current, asker, request.Reference))
        {
            // NotFound makes the node ask the registry itself.
            throw new RpcException(new Status(
                StatusCode.NotFound,
                "its registry requires a login, so only managers and nodes that are assigned a task with an image from there get it"));
        }

        // Content fetched by digest is verified against it. Only managers resolve names; otherwise one malicious worker
        // could choose the image for all nodes.
        bool isNamed = ImageReference.Parse(request.Reference) is { IsOk: true, Value.Digest: null };
        NodeRecord[] having = [.. committed.Current.Nodes.Where(node => node.Id != asker && node.Description.Images.Contains(key))];
        NodeRecord[] all = [.. having.Where(node => !isNamed || node.Spec.Role == NodeRole.Manager)];
        NodeRecord[] holders = [.. all.Where(node => node.Status.State == NodeState.Ready)];
        RandomNumberGenerator.Shuffle<NodeRecord>(holders); // all that lack it come at once
        string reason = all.Length > 0 ? $"node {all[0].Spec.Name} has it, but is not connected"
            : having.Length > 0 ? $"only worker {having[0].Spec.Name} has it, and image names are resolved only by managers: load it on a manager"
            : ImageErrors.NoHolder;
        foreach (NodeRecord holder in holders)
        {
            bool hasBegun = false;
            ExecStart start = new() { NodeId = holder.Id.ToString(), ReadImage = request };
            string? error = await nodes.ReadAsync(start, async (data, ct) =>
            {
                hasBegun = true;
                await responseStream.WriteAsync(new ImagePart { Data = data }, ct);
            }, context.CancellationToken);
            if (error is null) return;
            if (hasBegun) throw new RpcException(new Status(StatusCode.Unavailable, $"node {holder.Spec.Name} aborted the transfer: {error}"));
            reason = error;
        }

        // While a node has this image, a registry's image of the same name must not be used instead.
        throw new RpcException(new Status(all.Length == 0 ? StatusCode.NotFound : StatusCode.Unavailable, reason));
    }

    private NodeId AskerOf(ServerCallContext context) =>
        authorizer.CallerOf(context).NodeId ?? throw new RpcException(new Status(StatusCode.Unauthenticated, "only a node lacks images"));

    /// <summary>
    /// Whether the image needs a registry login that the node does not get. Docker's registry is exempt: it also covers
    /// all names without a registry, such as locally built images, and those are for all nodes.
    /// </summary>
    private static bool IsClosedTo(StoreSnapshot view, NodeId node, string reference) =>
        ImageReference.Parse(reference) is { IsOk: true, Value: { IsDockers: false } image } && LoginGrants.IsDenied(view, node, image);
}
