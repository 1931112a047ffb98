using Cluster.Api.V1;
using Cluster.DockerApi.Nodes;
using Cluster.Model.Addresses;
using ClusterSpec = Cluster.Model.Specs.ClusterSpec;

namespace Cluster.DockerApi.Swarm;

/// <summary>Serves <c>/swarm</c>: the cluster's settings and keys, and this node's membership.</summary>
internal sealed class SwarmRoutes(NodeConnection node)
{
    private const string Present =
        "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and join another one.";

    public void AddTo(Router router)
    {
        router.Get("/swarm", InspectAsync);
        router.Post("/swarm/init", InitAsync);
        router.Post("/swarm/join", JoinAsync);
        router.Post("/swarm/leave", LeaveAsync);
        router.Post("/swarm/update", UpdateAsync);
        router.Post("/swarm/unlock", UnlockAsync);
        router.Get("/swarm/unlockkey", ShowUnlockKeyAsync);
    }

    private async Task InspectAsync(ApiCall call)
    {
        JsonObject json = ClusterJson.Of((await node.Control.GetClusterAsync(new GetClusterRequest(), node.Soon(call.Ct))).Cluster);
        GetJoinTokensResponse tokens = await node.Control.GetJoinTokensAsync(new GetJoinTokensRequest(), node.Soon(call.Ct));
        json["JoinTokens"] = new JsonObject { ["Worker"] = tokens.Worker, ["Manager"] = tokens.Manager };
        await call.ReplyAsync(json);
    }

    private async Task InitAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        ClusterSpec spec = ClusterSpecReader.Read(json.Object("Spec"), new());
        if (json.Flag("AutoLockManagers")) spec = spec with { Autolock = true };
        InitRequest request = new()
        {
            AdvertiseAddress = json.Text("AdvertiseAddr"),
            ListenAddress = json.Text("ListenAddr"),
            DataPathAddress = json.Text("DataPathAddr"),
            ForceNewCluster = json.Flag("ForceNewCluster"),
            Availability = Availabilities.Read(json)?.ToProto() ?? NodeAvailability.Active,
            Spec = (spec with { Overlays = ReadOverlays(json, spec.Overlays) }).ToProto(),
        };
        json.RefuseRest();
        if (!request.ForceNewCluster) await RefuseSecondAsync(call);
        await call.ReplyAsync((await node.Node.InitAsync(request, cancellationToken: call.Ct)).NodeId);
    }

    private static Model.Specs.OverlaySettings ReadOverlays(JsonFields json, Model.Specs.OverlaySettings overlays) => overlays with
    {
        AddressPools = json.Texts("DefaultAddrPool") is { IsEmpty: false } pools
            ? [.. pools.Select(pool => AddressSyntax.Range(pool).OrRefuse("DefaultAddrPool"))]
            : overlays.AddressPools,
        SubnetPrefixLength = json.Count("SubnetSize") is > 0 and var length ? length : overlays.SubnetPrefixLength,
        DataPathPort = json.Count("DataPathPort") is > 0 and var port ? port : ClusterPorts.Tunnel,
    };

    private async Task JoinAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        JoinRequest request = new()
        {
            Managers = { json.Texts("RemoteAddrs") },
            Token = json.Text("JoinToken"),
            AdvertiseAddress = json.Text("AdvertiseAddr"),
            ListenAddress = json.Text("ListenAddr"),
            DataPathAddress = json.Text("DataPathAddr"),
            Availability = Availabilities.Read(json)?.ToProto() ?? NodeAvailability.Active,
        };
        json.RefuseRest();
        await RefuseSecondAsync(call);
        await node.Node.JoinAsync(request, cancellationToken: call.Ct);
        await call.DoneAsync();
    }

    private async Task RefuseSecondAsync(ApiCall call)
    {
        if ((await node.StatusAsync(call.Ct)).State is not LocalNodeState.Inactive) throw new ApiException(503, Present);
    }

    private async Task LeaveAsync(ApiCall call)
    {
        if ((await node.StatusAsync(call.Ct)).State == LocalNodeState.Inactive) throw new ApiException(503, "This node is not part of a swarm");
        try
        {
            await node.Node.LeaveAsync(new LeaveRequest { Force = call.Flag("force") }, cancellationToken: call.Ct);
        }
        catch (Grpc.Core.RpcException e) when (e.StatusCode == Grpc.Core.StatusCode.FailedPrecondition)
        {
            throw new ApiException(503, e.Status.Detail);
        }

        await call.DoneAsync();
    }

    /// <summary>
    /// Serves the Docker CLI's <c>swarm update</c>, <c>ca --rotate</c> and <c>join-token --rotate</c>.
    /// </summary>
    private async Task UpdateAsync(ApiCall call)
    {
        ulong version = call.ObjectVersion();
        JsonFields json = new(await call.BodyAsync());
        ClusterInfo cluster = (await node.Control.GetClusterAsync(new GetClusterRequest(), node.Soon(call.Ct))).Cluster;
        ClusterSpec before = cluster.Spec.ToModel();
        (ClusterSpec spec, bool hasNewRoot) = ClusterSpecReader.ReadChange(json, before);
        json.RefuseRest();
        if (cluster.Meta.Version != version || spec != before)
        {
            UpdateClusterRequest request = new() { Version = version, Spec = spec.ToProto() };
            await node.ChangeAsync(
                id => node.Control.UpdateClusterAsync(new UpdateClusterRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        }

        if (hasNewRoot)
        {
            RotateRootRequest request = new() { ExternalCas = { spec.ToProto().ExternalCas } };
            await node.ChangeAsync(
                id => node.Control.RotateRootAsync(new RotateRootRequest(request) { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        }

        if (call.Flag("rotateWorkerToken")) await RotateAsync(NodeRole.Worker, call.Ct);
        if (call.Flag("rotateManagerToken")) await RotateAsync(NodeRole.Manager, call.Ct);
        if (call.Flag("rotateManagerUnlockKey"))
        {
            await node.ChangeAsync(
                id => node.Control.RotateUnlockKeyAsync(new RotateUnlockKeyRequest { RequestId = id }, node.Soon(call.Ct)), call.Ct);
        }

        await call.DoneAsync();
    }

    private Task<GetJoinTokensResponse> RotateAsync(NodeRole role, CancellationToken ct) => node.ChangeAsync(
        id => node.Control.RotateJoinTokenAsync(new RotateJoinTokenRequest { RequestId = id, Role = role }, node.Soon(ct)), ct);

    private async Task UnlockAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        UnlockRequest request = new() { UnlockKey = json.Text("UnlockKey") };
        json.RefuseRest();
        await node.Node.UnlockAsync(request, cancellationToken: call.Ct);
        await call.DoneAsync();
    }

    /// <summary>The key is empty while autolock is off.</summary>
    private async Task ShowUnlockKeyAsync(ApiCall call)
    {
        bool isLocked = (await node.Control.GetClusterAsync(new GetClusterRequest(), node.Soon(call.Ct))).Cluster.Spec.Autolock;
        string key = isLocked ? (await node.Control.GetUnlockKeyAsync(new GetUnlockKeyRequest(), node.Soon(call.Ct))).UnlockKey : "";
        await call.ReplyAsync(new JsonObject { ["UnlockKey"] = key });
    }
}
