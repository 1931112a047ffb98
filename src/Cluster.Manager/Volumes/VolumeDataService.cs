using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.Api;
using Cluster.Manager.Audit;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Manager.NodeRelay;
using Cluster.Model.Objects;
using Cluster.Store;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using NodeState = Cluster.Model.States.NodeState;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Volumes;

/// <summary>
/// Passes users' requests about volumes to the nodes. The audit trail and the manager's log record who reads or changes files.
/// </summary>
internal sealed partial class VolumeDataService(
    NodeExec nodes, Observed<StoreSnapshot> committed, Authorizer authorizer, NodeId self, TimeProvider timeProvider,
    AuditTrail audit, ILogger<VolumeDataService> logger)
    : VolumeData.VolumeDataBase
{
    private const int MaxNodesAtOnce = 64, MaxBytes = 3 << 20;

    /// <summary>Measuring visits every file.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5), TimeoutWithSize = TimeSpan.FromSeconds(30);

    private readonly System.Collections.Concurrent.ConcurrentDictionary<ServerCallContext, string> _relayed = new();

    /// <summary>The volumes on which clients of this manager are at work.</summary>
    public ICollection<string> BusyVolumes => _relayed.Values;

    /// <summary>Reads a state that has what the caller has just written through the leader.</summary>
    public required Func<CancellationToken, Task<StoreSnapshot>> ReadLatestAsync { private get; init; }

    public VolumeReportWaiter Reports => new(committed, AskAsync, timeProvider);

    public override async Task ListNodeVolumes(
        ListNodeVolumesRequest request, IServerStreamWriter<NodeVolumes> responseStream, ServerCallContext context)
    {
        StoreSnapshot view = committed.Current;
        IEnumerable<NodeRecord> asked = request.Node.Length > 0
            ? [Lookup.Node(view, request.Node, self).OrThrow()]
            : view.Nodes;
        bool seesOptions =
            authorizer.CallerOf(context) is { User: null } or { Role: >= Model.Certificates.UserRole.Operator };
        using SemaphoreSlim writing = new(1, 1);
        ParallelOptions options =
            new() { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = context.CancellationToken };
        await Parallel.ForEachAsync(asked, options, async (node, ct) =>
        {
            NodeVolumes answer = await ListAsync(view, node, request, ct);
            answer.Services.Clear();
            foreach (Volume volume in answer.Volumes)
            {
                if (!seesOptions) volume.Storage = null; // the options of a share may have its password
                answer.Services[volume.Name] = string.Join(',', VolumeAccess.ServicesOf(view, node.Id, volume));
            }

            await writing.WaitAsync(ct);
            try
            {
                await responseStream.WriteAsync(answer, ct);
            }
            finally
            {
                writing.Release();
            }
        });
    }

    public override async Task RunOnVolume(
        IAsyncStreamReader<ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream,
        ServerCallContext context)
    {
        ExecStart start = await requestStream.MoveNext(context.CancellationToken)
            && requestStream.Current.Start is { } first
            ? first
            : throw Replies.Refused(ErrorKind.Invalid, "start: the first message has the request");
        VolumeRequest request = Parse(start.VolumeRequest);
        if (VolumeAccess.ReachesHost(request) && authorizer.CallerOf(context) is not { IsAdministrator: true, Scope: null })
            throw new RpcException(new Status(StatusCode.PermissionDenied, "only administrators may back up or restore the paths of a node"));
        // The caller could make the snapshots of all other stacks on the node wait.
        if (request.SharesPause && authorizer.CallerOf(context) is not { IsAdministrator: true, Scope: null })
            throw new RpcException(new Status(StatusCode.PermissionDenied, "shares_pause: only administrators may set it"));
        NodeRecord node = Lookup.Node(committed.Current, start.NodeId, self).OrThrow();
        if (VolumeAccess.WhyNot(committed.Current, node.Id, request) is { } reason)
            throw Replies.Refused(ErrorKind.FailedPrecondition, reason);
        if (request.Action is not (VolumeAction.List or VolumeAction.Find))
            LogRun(authorizer.CallerOf(context).Actor, request.Action, string.Join(", ", VolumeAccess.PlacesOf(request)), node.Id);
        audit.RecordVolume(authorizer.CallerOf(context), node, request);
        IAsyncStreamWriter<ExecOutput> output = FilledVolumeOutput.VolumeOf(request) is { } filled
            ? new FilledVolumeOutput(responseStream, Reports, node, filled)
            : responseStream;
        if (request.Action == VolumeAction.Clone)
        {
            StoreSnapshot latest = await Replies.Of(() => ReadLatestAsync(context.CancellationToken));
            await new Clones.VolumeCopyCall(nodes, committed).RunAsync(latest, node.Id, request, requestStream, output, context.CancellationToken);
            return;
        }

        _relayed[context] = request.Volume;
        try
        {
            await nodes.RunAsync(StartOf(node.Id, request), requestStream, output, context.CancellationToken);
        }
        finally
        {
            _relayed.TryRemove(context, out _);
        }
    }

    public static ExecStart StartOf(NodeId node, VolumeRequest request) =>
        new() { NodeId = node.ToString(), TaskId = NodeExec.NoTask, VolumeRequest = request.ToByteString() };

    private static VolumeRequest Parse(ByteString message)
    {
        try
        {
            VolumeRequest request = VolumeRequest.Parser.ParseFrom(message);
            if (request.Action is not (VolumeAction.Unspecified or VolumeAction.Send)) return request;
        }
        catch (InvalidProtocolBufferException)
        {
            // The refusal follows.
        }

        throw Replies.Refused(ErrorKind.Invalid, "volume_request: it has no action that users can ask for");
    }

    /// <summary>Returns a node's volumes, in line with the records.</summary>
    internal async Task<NodeVolumes> ListAsync(StoreSnapshot view, NodeRecord node, ListNodeVolumesRequest request, CancellationToken ct)
    {
        NodeVolumes answer = await AskAsync(node, request, ct);
        (answer.NodeId, answer.NodeName) = (node.Id.ToString(), node.Spec.Name);
        VolumeAccess.Correct(view, node.Id, request.Volume, answer);
        return answer;
    }

    internal async Task<NodeVolumes> AskAsync(NodeRecord node, ListNodeVolumesRequest request, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(request.WithSize ? TimeoutWithSize : Timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        using MemoryStream received = new();
        string? error;
        try
        {
            VolumeRequest list =
                new() { Action = VolumeAction.List, Volume = request.Volume, WithSize = request.WithSize };
            error = node.Status.State == NodeState.Down
                ? "it is down"
                : await nodes.ReadAsync(StartOf(node.Id, list), Take, either.Token);
            if (error is null) return NodeVolumes.Parser.ParseFrom(received.ToArray());
            if (error.Contains(NodeExec.NoTask, StringComparison.Ordinal))
                error = "it runs an older version of clusterd";
        }
        catch (Exception e) when (!ct.IsCancellationRequested && e is OperationCanceledException or RpcException)
        {
            error = "it does not respond";
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or InvalidDataException)
        {
            error = "its response is too long or invalid";
        }

        IEnumerable<string> names =
            node.Description.Inventory.Names.Where(name => request.Volume.Length == 0 || name == request.Volume);
        return new NodeVolumes { Error = error, Volumes = { names.Select(static name => new Volume { Name = name }) } };

        Task Take(ByteString part, CancellationToken token) => received.Length + part.Length > MaxBytes
            ? throw new InvalidDataException()
            : received.WriteAsync(part.Memory, token).AsTask();
    }

    [LoggerMessage(LogLevel.Information, "{Actor} requests {Action} of volume {Volume} on node {NodeId}")]
    private partial void LogRun(string actor, VolumeAction action, string volume, NodeId nodeId);
}

/// <summary>Relays snapshots from the node that has them to a node that copies the volume.</summary>
internal sealed class VolumeRelayService(NodeExec nodes, Observed<StoreSnapshot> committed, Authorizer authorizer)
    : VolumeRelay.VolumeRelayBase
{
    public override Task<FindVolumeServicesResponse> FindVolumeServices(FindVolumeServicesRequest request, ServerCallContext context)
    {
        Model.Volumes.ServiceVolumeNames names = new(committed.Current.Services);
        FindVolumeServicesResponse response = new();
        foreach (string volume in request.Volumes)
            if (names.ServicesOf(volume) is { Length: > 0 } services) response.Services[volume] = services;
        return Task.FromResult(response);
    }

    public override async Task ReadSnapshot(
        ReadVolumeSnapshotRequest request, IServerStreamWriter<VolumeSnapshotPart> responseStream,
        ServerCallContext context)
    {
        if (authorizer.CallerOf(context).NodeId is not { } asker || !NodeId.TryParse(request.NodeId, out NodeId holder)
            || !VolumeAccess.MayFetch(committed.Current, asker, holder, request.Volume))
        {
            throw Replies.Refused(
                ErrorKind.FailedPrecondition, $"the managers have not told this node to copy volume {request.Volume}");
        }

        VolumeRequest send = new()
        {
            Action = VolumeAction.Send,
            Volume = request.Volume,
            Snapshot = request.Snapshot,
            Bases = { request.Bases },
        };
        string? error = await nodes.ReadAsync(
            VolumeDataService.StartOf(holder, send), (data, ct) =>
                responseStream.WriteAsync(new VolumeSnapshotPart { Data = data }, ct),
            context.CancellationToken);
        if (error is not null) throw new RpcException(new Status(StatusCode.Unavailable, error));
    }
}
