using Cluster.Api.V1;
using Cluster.DockerApi.Streams;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.DockerApi.Containers;

/// <summary>
/// Serves interactive streams of standalone containers: <c>/containers/{id}/attach</c>, and <c>/exec</c> for additional
/// commands.
/// </summary>
internal sealed class AttachRoutes(NodeConnection node)
{
    /// <summary>The terminal's size until the client sets one.</summary>
    private static readonly TerminalSize UsualTerminal = new() { Columns = 80, Rows = 24 };

    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Post("/containers/{id}/attach", _own.Answer(AttachAsync));
        router.Post("/containers/{id}/resize", _own.Answer(ResizeAsync));
        router.Post("/containers/{id}/exec", _own.Answer(CreateAsync));
        router.Post("/exec/{id}/start", _own.Answer(StartAsync));
        router.Post("/exec/{id}/resize", _own.Answer(ResizeAsync));
        router.Get("/exec/{id}/json", _own.Answer(InspectAsync));
    }

    private async Task AttachAsync(ApiCall call)
    {
        byte[] keys = DetachKeys.Parse("detachKeys", call.Query("detachKeys"));
        ListContainersRequest request = new() { Container = call["id"], Tasks = true };
        LocalContainer container = (await node.Containers.ListContainersAsync(request, node.Soon(call.Ct))).Containers[0];
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> process = node.Containers.AttachContainer();
        ExecStart start = new() { TaskId = container.Id, OneRun = true };
        await process.RequestStream.WriteAsync(new ExecInput { Start = start }, call.Ct);
        await process.ResponseStream.MoveNext(call.Ct); // nothing is missed from now on
        ReadContainerLogsRequest past = new() { Container = container.Id, Tail = -1 };
        if (call.Flag("stream")) past.UntilTicks = node.Clock.GetUtcNow().UtcTicks;
        using AsyncServerStreamingCall<LogBatch>? log =
            call.Flag("logs") ? node.Containers.ReadContainerLogs(past) : null;
        await new AttachedClient(call, process, container.Spec.Container.Tty, node.Clock)
        {
            HasInput = call.Flag("stdin"), HasOutput = call.Flag("stdout"), HasErrors = call.Flag("stderr"),
            IsRaw = container.Spec.Container.Tty,
            Keys = keys,
            Log = log?.ResponseStream,
            IsOnlyLog = log is not null && !call.Flag("stream"),
        }.ServeAsync();
    }

    private async Task CreateAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        ExecStart start = new()
        {
            TaskId = await _own.IdOfAsync(call["id"], call.Ct),
            Command = { json.Texts("Cmd") },
            Env = { json.Texts("Env") },
            User = json.Text("User"),
            WorkingDirectory = json.Text("WorkingDir"),
            Interactive = json.Flag("AttachStdin"),
            Terminal = json.Flag("Tty") ? UsualTerminal : null,
            DetachKeys = ByteString.CopyFrom(DetachKeys.Parse("DetachKeys", json.Text("DetachKeys"))),
        };
        json.Refuse("Privileged", "a command has the privileges of its container: grant them to the container");
        if (start.Command.Count == 0) throw ApiException.Invalid("No exec command specified: Cmd is empty");
        CommandResponse created = await node.Containers.CreateCommandAsync(new CreateCommandRequest { Start = start }, node.Soon(call.Ct));
        await call.ReplyAsync(new JsonObject { ["Id"] = created.Command.Id }, 201);
    }

    private async Task StartAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());

        // As in Docker, Tty of this request decides only the framing. The rest is as the exec was created.
        bool isRaw = json.Flag("Tty");
        bool isDetached = json.Flag("Detach");
        LocalCommand command = (await node.Containers.GetCommandAsync(new GetCommandRequest { Id = call["id"] }, node.Soon(call.Ct))).Command;
        if (isDetached)
        {
            await RunDetachedAsync(command.Id, call.Ct);
            await call.DoneAsync();
            return;
        }

        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> process = node.Containers.RunInContainer();
        await process.RequestStream.WriteAsync(new ExecInput { Start = new ExecStart { TaskId = command.Id } }, call.Ct);
        await new AttachedClient(call, process, command.Start.Terminal is not null, node.Clock)
        {
            HasInput = command.Start.Interactive,
            IsRaw = isRaw,
            Keys = command.Start.DetachKeys.ToByteArray(),
            OnDetachAsync = () => RunDetachedAsync(command.Id, CancellationToken.None),
        }.ServeAsync();
    }

    /// <summary>Lets an exec run without a client, and starts it if necessary.</summary>
    private async Task RunDetachedAsync(string id, CancellationToken ct)
    {
        using AsyncDuplexStreamingCall<ExecInput, ExecOutput> process = node.Containers.RunInContainer(node.Soon(ct));
        await process.RequestStream.WriteAsync(new ExecInput { Start = new ExecStart { TaskId = id, Detached = true } }, ct);
        await process.ResponseStream.MoveNext(ct);
    }

    private async Task InspectAsync(ApiCall call) => await call.ReplyAsync(
        LocalCommandJson.Of((await node.Containers.GetCommandAsync(new GetCommandRequest { Id = call["id"] }, node.Soon(call.Ct))).Command));

    private async Task ResizeAsync(ApiCall call)
    {
        TerminalSize size = new() { Columns = (uint)Math.Max(0, call.Number("w") ?? 0), Rows = (uint)Math.Max(0, call.Number("h") ?? 0) };
        await node.Containers.ResizeTerminalAsync(new ResizeTerminalRequest { Id = call["id"], Size = size }, node.Soon(call.Ct));
        await call.DoneAsync();
    }
}
