using Cluster.Api.V1;
using Cluster.DockerApi.Tasks;
using Cluster.Model.Time;
using Grpc.Core;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// <c>/containers</c>: those that people run on this machine, and beside them the tasks that the cluster runs here.
/// </summary>
internal sealed class ContainerRoutes(NodeConnection node)
{
    private readonly ClusterTaskContainers _tasks = new(node);
    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Get("/containers/json", ListAsync);
        router.Get("/containers/{id}/json", InspectAsync);
        router.Post("/containers/create", _own.Answer(CreateAsync));
        router.Post("/containers/{id}/start", _own.Answer(StartAsync));
        router.Post("/containers/{id}/stop", _own.Answer(StopAsync));
        router.Post("/containers/{id}/restart", _own.Answer(RestartAsync));
        router.Post("/containers/{id}/kill", _own.Answer(KillAsync));
        router.Post("/containers/{id}/rename", _own.Answer(RenameAsync));
        router.Post("/containers/{id}/wait", _own.Answer(WaitAsync));
        router.Post("/containers/prune", PruneAsync);
        router.Delete("/containers/{id}", _own.Answer(RemoveAsync));
    }

    private async Task ListAsync(ApiCall call)
    {
        ContainerFilter filter = new(call);
        IEnumerable<LocalContainer> wanted =
            await filter.ApplyAsync(await _own.ListWithTasksAsync(call.Ct), new ContainerImages(node), call.Ct);
        ClusterTime now = ClusterTime.FromUtc(node.Clock.GetUtcNow());
        Dictionary<string, ContainerSize> sizes = call.Flag("size") ? await _own.MeasureAsync("", call.Ct) : [];
        await call.ReplyAsync(new JsonArray([.. wanted.Select(container =>
        {
            JsonObject row = LocalContainerRow.Of(container, now);
            if (sizes.GetValueOrDefault(container.Id) is { } size) LocalContainerJson.AddSize(row, size);
            return row;
        })]));
    }

    private async Task InspectAsync(ApiCall call)
    {
        LocalContainer container = await _own.FindAsync(call["id"], call.Ct)
            ?? (await _tasks.FindAsync(call["id"], call.Ct) is { } task ? await _tasks.ShowAsync(task, call.Ct) : null)
            ?? throw ApiException.NotFound($"No such container: {call["id"]}");
        JsonObject shown = await new ContainerImages(node).ShowAsync(container, call.Ct);
        if (call.Flag("size") && (await _own.MeasureAsync(container.Id, call.Ct)).GetValueOrDefault(container.Id) is { } size)
            LocalContainerJson.AddSize(shown, size);
        SentHostConfig.Apply(shown["HostConfig"]!, Model.Specs.Labels.From(container.Spec.SentNotes));
        if (container.Task) await new TaskContainerCalls(node).AddTaskFieldsAsync(shown, container.Id, call.Ct);
        await call.ReplyAsync(shown);
    }

    private async Task CreateAsync(ApiCall call)
    {
        if (call.Query("platform") is { Length: > 0 } platform) Machine.MachineFacts.Check(platform);
        JsonObject body = await call.BodyAsync();
        IReadOnlyList<string> discarded = await new Networks.CopiedMacAddresses(node).DiscardAsync(body, call.Ct);
        Model.Specs.StandaloneSpec spec = LocalContainerReader.Read(call.Query("name").TrimStart('/'), body);
        if (new JsonFields(body).Has("Entrypoint") && spec.Container.Command.IsEmpty)
            spec = spec with { Container = await new ContainerImages(node).ClearEntrypointAsync(spec.Container, call.Ct) };
        JsonArray warnings = UnsupportedContainerFields.WarningsOfHost(new JsonFields(body).Object("HostConfig"));
        spec = spec with { SentNotes = SentHostConfig.NotesOf(new JsonFields(body).Object("HostConfig")) };
        foreach (string warning in discarded) warnings.Add((JsonNode)warning);
        CreateContainerRequest request = new() { Spec = spec.ToProto() };
        LocalContainer container = (await node.Containers.CreateContainerAsync(request, node.Soon(call.Ct))).Container;
        await call.ReplyAsync(new JsonObject { ["Id"] = container.Id, ["Warnings"] = warnings }, 201);
    }

    private async Task StartAsync(ApiCall call)
    {
        await node.Containers.StartContainerAsync(new StartContainerRequest { Container = call["id"] }, cancellationToken: call.Ct);
        await call.DoneAsync(204);
    }

    private async Task StopAsync(ApiCall call)
    {
        StopContainerRequest request = new() { Container = call["id"], Signal = call.Query("signal") };
        if (Grace(call) is { } ticks) request.GraceTicks = ticks;
        await node.Containers.StopContainerAsync(request, cancellationToken: call.Ct);
        await call.DoneAsync(204);
    }

    private async Task RestartAsync(ApiCall call)
    {
        StartContainerRequest request = new() { Container = call["id"], Restart = true, Signal = call.Query("signal") };
        if (Grace(call) is { } ticks) request.GraceTicks = ticks;
        if (!await TryRestartTaskAsync(call)) await node.Containers.StartContainerAsync(request, cancellationToken: call.Ct);
        await call.DoneAsync(204);
    }

    private async Task<bool> TryRestartTaskAsync(ApiCall call)
    {
        if (await _own.FindAsync(call["id"], call.Ct) is not { Task: true } task) return false;
        StopContainerRequest stop = new() { Container = task.Id, Signal = call.Query("signal") };
        if (Grace(call) is { } ticks) stop.GraceTicks = ticks;
        return await new TaskContainerCalls(node).TryRestartAsync(stop, call.Ct);
    }

    private async Task KillAsync(ApiCall call)
    {
        KillContainerRequest request = new() { Container = call["id"], Signal = call.Query("signal") };
        await node.Containers.KillContainerAsync(request, cancellationToken: call.Ct);
        await call.DoneAsync(204);
    }

    private async Task RenameAsync(ApiCall call)
    {
        RenameContainerRequest request = new() { Container = call["id"], Name = call.Query("name").TrimStart('/') };
        await node.Containers.RenameContainerAsync(request, node.Soon(call.Ct));
        await call.DoneAsync(204);
    }

    private async Task RemoveAsync(ApiCall call)
    {
        if (call.Flag("link")) throw ApiException.Invalid("link: links are removed with the containers that declare them: leave it out");
        RemoveContainerRequest request = new() { Container = call["id"], Force = call.Flag("force"), Volumes = call.Flag("v") };
        await node.Containers.RemoveContainerAsync(request, cancellationToken: call.Ct);
        await call.DoneAsync(204);
    }

    /// <summary>Removes containers that are not running and will not restart by themselves.</summary>
    private async Task PruneAsync(ApiCall call)
    {
        PruneFilter filter = new(call, node.Clock);
        List<string> removed = [];
        long bytes = 0;
        foreach (LocalContainer container in (await node.Containers.ListContainersAsync(new ListContainersRequest(), node.Soon(call.Ct))).Containers)
        {
            if (container.Status.State is not (LocalContainerState.Created or LocalContainerState.Exited)
                || !filter.Allows(Model.Specs.Labels.From(container.Spec.Container.Labels), container.CreatedAtTicks)) continue;
            long written = await MeasureWrittenAsync(container.Id, call.Ct);
            try
            {
                await node.Containers.RemoveContainerAsync(new RemoveContainerRequest { Container = container.Id }, cancellationToken: call.Ct);
                removed.Add(container.Id);
                bytes += written;
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.FailedPrecondition or StatusCode.NotFound)
            {
                // Another client has started or removed the container.
            }
        }

        await call.ReplyAsync(new JsonObject { ["ContainersDeleted"] = JsonText.Of(removed), ["SpaceReclaimed"] = bytes });
    }

    private async Task<long> MeasureWrittenAsync(string id, CancellationToken ct)
    {
        try
        {
            return (await _own.MeasureAsync(id, ct)).GetValueOrDefault(id)?.WrittenBytes ?? 0;
        }
        catch (RpcException) when (!ct.IsCancellationRequested)
        {
            // A container whose files cannot be measured is still removed.
            return 0;
        }
    }

    /// <summary>
    /// Clients start the container once the response has begun, so nothing may be missed from then on.
    /// </summary>
    private async Task WaitAsync(ApiCall call)
    {
        WaitContainerRequest request = new()
        {
            Container = call["id"],
            OneRun = true,
            Condition = call.Query("condition") switch
            {
                "" or "not-running" => WaitCondition.Unspecified,
                "next-exit" => WaitCondition.NextExit,
                "removed" => WaitCondition.Removed,
                var other => throw ApiException.Invalid($"invalid condition: \"{other}\": not-running, next-exit or removed"),
            },
        };
        using AsyncServerStreamingCall<WaitContainerResponse> waiting = node.Containers.WaitContainer(request, cancellationToken: call.Ct);
        await waiting.ResponseStream.MoveNext(call.Ct);
        Stream body = await call.BeginStreamAsync("application/json");
        await waiting.ResponseStream.MoveNext(call.Ct);
        JsonObject end = new() { ["StatusCode"] = waiting.ResponseStream.Current.Container.Status.ExitCode };
        await body.WriteAsync(System.Text.Encoding.UTF8.GetBytes(JsonText.Compact(end) + "\n"), call.Ct);
    }

    private static long? Grace(ApiCall call) => call.Number("t") * TimeSpan.TicksPerSecond;
}
