using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.DockerApi.Swarm;
using Cluster.DockerFormat.Volumes;
using Grpc.Core;

namespace Cluster.DockerApi.Machine;

/// <summary>
/// Serves <c>/_ping</c>, <c>/version</c>, <c>/info</c> and similar paths on every node, in a cluster or not.
/// </summary>
internal sealed class SystemRoutes(NodeConnection node)
{
    public void AddTo(Router router)
    {
        router.Get("/_ping", PingAsync);
        router.Add("HEAD", "/_ping", PingAsync);
        router.Get("/version", ShowVersionAsync);
        router.Get("/info", ShowInfoAsync);
        router.Get("/system/df", new DiskUsage(node).AnswerAsync);
        router.Get("/plugins", static call => call.ReplyAsync(new JsonArray())); // clients ask which there are before they show anything
        router.Get("/plugins/{name+}/json", static call => throw ApiException.NotFound($"plugin {call["name"]} not found: there are no plugins"));
    }

    /// <summary>Clients learn from the response which API version to use, and whether this node is a manager.</summary>
    private async Task PingAsync(ApiCall call)
    {
        GetNodeStatusResponse status = await node.StatusAsync(call.Ct);
        string state = StateOf(status.State);
        call.Response.Headers["Swarm"] = state != "active" ? state : IsManager(status) ? "active/manager" : "active/worker";
        call.Response.Headers["Builder-Version"] = "1"; // buildx does not ask, and docker 20.10 must not try BuildKit
        call.Response.Headers.CacheControl = "no-cache, no-store, must-revalidate";
        call.Response.ContentType = "text/plain; charset=utf-8";
        call.Response.ContentLength = 2;
        if (call.Method != "HEAD") await call.Response.Body.WriteAsync("OK"u8.ToArray(), call.Ct);
    }

    private async Task ShowVersionAsync(ApiCall call)
    {
        string version = (await node.StatusAsync(call.Ct)).DaemonVersion;
        JsonObject details = new()
        {
            ["ApiVersion"] = ApiVersion.Newest.ToString(),
            ["Arch"] = MachineFacts.Architecture,
            ["GoVersion"] = "",
            ["KernelVersion"] = MachineFacts.Kernel,
            ["MinAPIVersion"] = ApiVersion.Oldest.ToString(),
            ["Os"] = "linux",
        };
        JsonObject json = new()
        {
            ["Platform"] = new JsonObject { ["Name"] = "Cluster" },
            ["Components"] = new JsonArray(new JsonObject { ["Name"] = "clusterd", ["Version"] = version, ["Details"] = details.DeepClone() }),
            ["Version"] = EngineVersionOf(version),
        };
        foreach ((string name, JsonNode? value) in details) json[name] = value!.DeepClone();
        await call.ReplyAsync(json);
    }

    private async Task ShowInfoAsync(ApiCall call)
    {
        GetNodeStatusResponse status = await node.StatusAsync(call.Ct);
        (JsonObject counts, string warning) = await CountAsync(call.Ct);
        JsonObject json = new()
        {
            ["ID"] = status.NodeId,
            ["Driver"] = "overlayfs",
            ["DockerRootDir"] = node.StateDirectory,
            ["LoggingDriver"] = "json-file",
            ["CgroupDriver"] = "cgroupfs",
            ["CgroupVersion"] = MachineFacts.CgroupVersion,
            ["Plugins"] = new JsonObject
            {
                ["Volume"] = JsonText.Of([VolumeJson.Driver]),
                ["Network"] = JsonText.Of(["bridge", "host", "null", NetworkJson.Driver]),
                ["Log"] = JsonText.Of(Model.Specs.LogDriver.Names),
            },
            ["SystemTime"] = JsonText.Of(Model.Time.ClusterTime.FromUtc(node.Clock.GetUtcNow())),
            ["KernelVersion"] = MachineFacts.Kernel,
            ["OperatingSystem"] = MachineFacts.OperatingSystem,
            ["OSType"] = "linux",
            ["Architecture"] = MachineFacts.HardwareName,
            ["NCPU"] = Environment.ProcessorCount,
            ["MemTotal"] = MachineFacts.MemoryBytes,

            // Without these fields, clients warn that the features are missing.
            ["MemoryLimit"] = true,
            ["SwapLimit"] = true,
            ["CpuCfsPeriod"] = true,
            ["CpuCfsQuota"] = true,
            ["CPUShares"] = true,
            ["CPUSet"] = true,
            ["PidsLimit"] = true,
            ["IPv4Forwarding"] = true,
            ["BridgeNfIptables"] = true,
            ["BridgeNfIp6tables"] = true,
            ["Name"] = Environment.MachineName,
            ["ServerVersion"] = EngineVersionOf(status.DaemonVersion),
            ["Debug"] = false,
            ["ExperimentalBuild"] = false,
            ["DefaultRuntime"] = "runc",
            ["Runtimes"] = new JsonObject { ["runc"] = new JsonObject { ["path"] = "runc" } },
            ["Warnings"] = JsonText.Of(warning.Length > 0 ? [warning] : []),
            ["Swarm"] = await SwarmAsync(status, call.Ct),
        };
        foreach ((string name, JsonNode? count) in counts) json[name] = count!.DeepClone();
        await call.ReplyAsync(json);
    }

    /// <summary>
    /// Only root may see these counts. Other users' clients request the rest of the response with every other command.
    /// </summary>
    private async Task<(JsonObject Counts, string Warning)> CountAsync(CancellationToken ct)
    {
        try
        {
            int tasks = (await node.Node.ListOwnedAsync(new ListOwnedRequest(), node.Soon(ct))).TaskIds.Count;
            ListImagesResponse images = await node.Images.ListImagesAsync(new ListImagesRequest(), node.Soon(ct));
            ILookup<string, LocalContainer> own = (await new StandaloneContainerClient(node).ListAsync(ct) ?? []).ToLookup(LocalContainerText.State);
            int all = own.Sum(static state => state.Count()), paused = own["paused"].Count();
            int running = own["running"].Count() + own["restarting"].Count();
            JsonObject counts = new()
            {
                ["Containers"] = tasks + all,
                ["ContainersRunning"] = tasks + running,
                ["ContainersPaused"] = paused,
                ["ContainersStopped"] = all - running - paused,
                ["Images"] = images.Images.DistinctBy(static image => image.Digest).Count(),
            };
            return (counts, "");
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            return ([], "WARNING: containers and images are not counted for users with certificates, only for root on the machine");
        }
    }

    /// <summary>If the managers do not respond, their fields are omitted and the error field says so.</summary>
    private async Task<JsonObject> SwarmAsync(GetNodeStatusResponse status, CancellationToken ct)
    {
        JsonObject json = new()
        {
            ["NodeID"] = status.NodeId,
            ["NodeAddr"] = "",
            ["LocalNodeState"] = StateOf(status.State),
            ["ControlAvailable"] = IsManager(status),
            ["Error"] = status.Error,
            ["RemoteManagers"] = new JsonArray([.. status.Managers.Select(address => Manager("", address))]),
        };
        if (!IsManager(status)) return json;
        try
        {
            List<Node> nodes = await node.ListNodesAsync(ct);
            Node[] managers = [.. nodes.Where(one => one.Manager is not null)];
            json["NodeAddr"] = nodes.Find(one => one.Id == status.NodeId)?.Status?.Address ?? "";
            json["RemoteManagers"] = new JsonArray([.. managers.Select(one => Manager(one.Id, one.Manager.Address))]);
            json["Nodes"] = nodes.Count;
            json["Managers"] = managers.Length;
            json["Cluster"] = ClusterJson.Of((await node.Control.GetClusterAsync(new GetClusterRequest(), node.Soon(ct))).Cluster);
        }
        catch (RpcException e) when (!ct.IsCancellationRequested)
        {
            json["Error"] = e.Status.Detail;
        }

        return json;
    }

    /// <summary>
    /// Tools compare the version with Docker's to learn what they may use, so it starts with the first version of Docker
    /// that has <see cref="ApiVersion.Newest"/>.
    /// </summary>
    private static string EngineVersionOf(string daemon) => $"{ApiVersion.NewestEngine}+cluster.{daemon.Replace('+', '.')}";

    private static JsonNode Manager(string id, string address) => new JsonObject { ["NodeID"] = id, ["Addr"] = address };

    private static bool IsManager(GetNodeStatusResponse status) => status is { State: LocalNodeState.Active, Role: NodeRole.Manager };

    private static string StateOf(LocalNodeState state) => state switch
    {
        LocalNodeState.Inactive => "inactive",
        LocalNodeState.Starting => "pending",
        LocalNodeState.Active => "active",
        LocalNodeState.Locked => "locked",
        _ => "error",
    };
}
