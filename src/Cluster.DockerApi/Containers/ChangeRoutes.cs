using Cluster.Api.V1;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// Serves changes to running standalone containers: <c>/containers/{id}/pause</c>, <c>unpause</c> and <c>update</c>.
/// </summary>
internal sealed class ChangeRoutes(NodeConnection node)
{
    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Post("/containers/{id}/pause", _own.Answer(call => PauseAsync(call, isResumed: false)));
        router.Post("/containers/{id}/unpause", _own.Answer(call => PauseAsync(call, isResumed: true)));
        router.Post("/containers/{id}/update", _own.Answer(UpdateAsync));
    }

    private async Task PauseAsync(ApiCall call, bool isResumed)
    {
        await node.Containers.PauseContainerAsync(new PauseContainerRequest { Container = call["id"], Resume = isResumed }, node.Soon(call.Ct));
        await call.DoneAsync(204);
    }

    /// <summary>Clients send all fields, with 0 for those that should not change.</summary>
    private async Task UpdateAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync()), restart = json.Object("RestartPolicy");
        UpdateContainerRequest request = new() { Container = call["id"] };
        if (json.Number("NanoCpus") is not 0 and var cpus) request.NanoCpus = cpus;
        if (json.Number("Memory") is not 0 and var memory) request.MemoryBytes = memory;
        if (json.Number("PidsLimit") is not 0 and var processes) request.PidsLimit = Math.Max(0, processes); // -1 is Docker's word for unlimited
        if (json.Number("MemoryReservation") is not 0 and var kept) request.MemoryReservationBytes = kept;
        if (json.Number("MemorySwap") is not 0 and var swap) request.MemoryAndSwapBytes = swap;
        request.Cgroup = CgroupReader.Read(json).ToProto();
        UnsupportedContainerFields.RefuseOfHost(json);
        if (restart.Text("Name") is { Length: > 0 } policy)
        {
            request.Restart = LocalRestartSyntax.Parse(policy).OrRefuse(json.PathOf("RestartPolicy")).Restart.ToProto();
            request.RestartAttempts = restart.Count("MaximumRetryCount");
        }

        json.RefuseRest("Devices", "DeviceCgroupRules", "DeviceRequests", "Ulimits", "UTSMode");
        JsonArray warnings = UnsupportedContainerFields.WarningsOfHost(json);
        await node.Containers.UpdateContainerAsync(request, node.Soon(call.Ct));
        await call.ReplyAsync(new JsonObject { ["Warnings"] = warnings });
    }
}
