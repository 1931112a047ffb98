using System.IO.Pipelines;
using System.Net.Sockets;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Tokens;
using Cluster.Node.Joining;
using Cluster.Node.Keys;
using Cluster.Node.Lifecycle;
using Grpc.Core;
using NodeDescription = Cluster.Api.V1.NodeDescription;
using NodeRole = Cluster.Api.V1.NodeRole;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Node.Local;

/// <summary>The gRPC service through which root on this machine manages the node's lifecycle.</summary>
internal sealed class LocalNodeService(NodeLifecycle lifecycle, NodeOptions options) : LocalNode.LocalNodeBase
{
    public override Task<GetNodeStatusResponse> GetStatus(GetNodeStatusRequest request, ServerCallContext context)
    {
        NodeStatusSnapshot snapshot = new(lifecycle.Status, lifecycle.Agent?.ConnectedManager, lifecycle.Agent?.ConnectionError);
        GetNodeStatusResponse response = snapshot.ToResponse(options.Version);
        response.Encryption = lifecycle.Agent?.Encryption.ToProto() ?? new();
        response.HealthPort = lifecycle.Agent?.HealthPort ?? 0;
        return Task.FromResult(response);
    }

    public override async Task<InitResponse> Init(InitRequest request, ServerCallContext context)
    {
        if (request.ForceNewCluster) return ToResponse(await ToldAsync(() => lifecycle.ForceNewClusterAsync(context.CancellationToken)));
        InitSettings settings = InitRequests.Read(request).OrThrow();
        return ToResponse(await ToldAsync(() => lifecycle.InitAsync(settings, context.CancellationToken)));
    }

    public override async Task<InitResponse> Restore(IAsyncStreamReader<RestoreRequest> requestStream, ServerCallContext context)
    {
        if (!await requestStream.MoveNext(context.CancellationToken)) throw ClusterError.Invalid("the first message is missing").ToRpcException();
        RestoreRequest settings = requestStream.Current;
        Pipe pipe = new();
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        Task receiving = Task.Run(() => ReceiveAsync(requestStream, pipe.Writer, ending.Token), CancellationToken.None);
        try
        {
            await using Stream backup = pipe.Reader.AsStream();
            InitResponse response = ToResponse(await ToldAsync(() => lifecycle.RestoreAsync(
                backup,
                new RestoreSettings(
                    settings.Name, settings.ListenAddress, settings.AdvertiseAddress, settings.DataPathAddress, settings.RevokeIdentities),
                context.CancellationToken)));
            response.IdentitiesRevoked = settings.RevokeIdentities;
            return response;
        }
        finally
        {
            await ending.CancelAsync();
            await receiving;
        }
    }

    /// <summary>
    /// Streams the backup through as it arrives: it holds all keys in plaintext, and must never be written to a file.
    /// </summary>
    private static async Task ReceiveAsync(IAsyncStreamReader<RestoreRequest> parts, PipeWriter backup, CancellationToken ct)
    {
        try
        {
            FlushResult flushed;
            do flushed = await backup.WriteAsync(parts.Current.Data.Memory, ct);
            while (!flushed.IsCompleted && await parts.MoveNext(ct));
            await backup.CompleteAsync();
        }
        catch (Exception e) // the reader is told, and throws it
        {
            await backup.CompleteAsync(e);
        }
    }

    private static InitResponse ToResponse(InitOutcome outcome)
    {
        InitResponse response = new() { NodeId = outcome.NodeId.ToString(), ManagerAddress = outcome.ManagerAddress };
        if (outcome.Cluster is not { } cluster) return response;
        response.TrafficUnencrypted = !cluster.Spec.EncryptsTraffic;
        ReadOnlySpan<byte> root = cluster.Root.CertificateDer.AsSpan();
        response.WorkerToken = JoinToken.Create(root, cluster.JoinSecrets.Worker).Reveal();
        response.ManagerToken = JoinToken.Create(root, cluster.JoinSecrets.Manager).Reveal();
        return response;
    }

    public override async Task<JoinResponse> Join(JoinRequest request, ServerCallContext context)
    {
        if (!JoinToken.TryParse(request.Token, out JoinToken? token))
        {
            throw ClusterError.Invalid(
                "token: this is not a join token (SWMTKN-1-…): copy the whole token that 'cluster node join-token worker' prints on a manager")
                .ToRpcException();
        }

        string name = request.Name.Length > 0 ? request.Name : Environment.MachineName;
        JoinDetails details = new(
            request.Availability,
            new NodeDescription { Hostname = name, Os = "linux", Architecture = ProcessorArchitecture.Name, EngineVersion = options.Version });
        details.Description.Encryption = new(); // tells the managers that this version can encrypt all traffic
        JoinSettings settings = new(token, request.Managers, request.ListenAddress, request.AdvertiseAddress, details)
        {
            DataPathAddress = request.DataPathAddress,
        };
        JoinOutcome outcome = await ToldAsync(() => lifecycle.JoinAsync(settings, context.CancellationToken));
        return new JoinResponse
        {
            NodeId = outcome.NodeId.ToString(),
            Role = outcome.Role == Model.States.NodeRole.Manager ? NodeRole.Manager : NodeRole.Worker,
        };
    }

    /// <summary>
    /// Returns local startup failures (a port in use, a full disk, managers that cannot reach this node) to the caller,
    /// who is root and can fix them.
    /// </summary>
    private static async Task<T> ToldAsync<T>(Func<Task<Result<T>>> change)
    {
        try
        {
            return (await change()).OrThrow();
        }
        catch (Exception e) when (e is IOException or SocketException or TimeoutException or UnauthorizedAccessException or InvalidOperationException
            or KeyStoreException)
        {
            throw ClusterError.FailedPrecondition(e.Message).ToRpcException();
        }
    }

    public override async Task<UnlockResponse> Unlock(UnlockRequest request, ServerCallContext context)
    {
        if (!UnlockKeyText.TryParse(request.UnlockKey.Trim(), out byte[]? key))
        {
            throw ClusterError.Invalid(
                "unlock_key: this is not an unlock key (SWMKEY-1-…): copy the whole key that 'cluster node unlock-key' printed on a manager")
                .ToRpcException();
        }

        ClusterError? error = await lifecycle.UnlockAsync(key, context.CancellationToken);
        return error is null ? new UnlockResponse() : throw error.ToRpcException();
    }

    public override async Task<LeaveResponse> Leave(LeaveRequest request, ServerCallContext context)
    {
        ClusterError? error = await lifecycle.LeaveAsync(request.Force, context.CancellationToken);
        return error is null ? new LeaveResponse() : throw error.ToRpcException();
    }

    public override async Task<VerifyNetworksResponse> VerifyNetworks(VerifyNetworksRequest request, ServerCallContext context)
    {
        if (lifecycle.Agent is not { } agent)
            throw ClusterError.FailedPrecondition("this node is not part of a cluster, or is locked: it has no networks").ToRpcException();
        try
        {
            return new VerifyNetworksResponse { Differences = { await agent.VerifyNetworksAsync(context.CancellationToken) } };
        }
        catch (IOException e)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, e.Message));
        }
    }

    public override async Task<ListOwnedResponse> ListOwned(ListOwnedRequest request, ServerCallContext context)
    {
        if (lifecycle.Status.State == LifecycleState.Locked)
            throw ClusterError.FailedPrecondition("this node is locked: run 'cluster node unlock' to see its tasks").ToRpcException();
        ListOwnedResponse response = new() { ContainerNamespace = options.ContainerNamespace };
        if (lifecycle.Agent is { } agent)
            response.TaskIds.Add((await agent.ListOwnedAsync(context.CancellationToken)).Order().Select(id => id.ToString()));
        return response;
    }
}
