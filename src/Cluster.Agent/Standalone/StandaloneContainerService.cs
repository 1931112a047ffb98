using Cluster.Agent.Exec;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalRpcErrors;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Standalone;

/// <summary>The gRPC service for standalone containers on the daemon's local socket.</summary>
internal sealed partial class StandaloneContainerService(StandaloneContainers containers) : Api.V1.LocalContainers.LocalContainersBase
{
    private const string KillSignal = "SIGKILL";

    private readonly ExecInstances _commands = new(containers);

    public override Task<ContainerResponse> CreateContainer(CreateContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        Model.Specs.StandaloneSpec spec = Read(request.Spec, Api.Codec.StandaloneSpecCodec.ToModel);
        return Answer((await containers.CreateAsync(spec, context.CancellationToken)).OrThrow().Container);
    });

    public override Task<ContainerResponse> StartContainer(StartContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerController controller = await FindAsync(request.Container, context);
        StopOptions options =
            Options(controller.Container, request.Signal, request.HasGraceTicks ? request.GraceTicks : null);
        if (request.Restart) await StopAsync(controller, options, context.CancellationToken, isStartedAgain: true);
        if (containers.Start(controller) is { } obstacle) throw obstacle.ToRpcException();
        StandaloneContainer now =
            await controller.UntilAsync(static container => container.Status.State != LocalState.Starting, context.CancellationToken);
        return now.Status.Error.Length == 0 ? Answer(now) : throw ClusterError.FailedPrecondition(now.Status.Error).ToRpcException();
    });

    public override Task<ContainerResponse> StopContainer(StopContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        long? grace = request.HasGraceTicks ? request.GraceTicks : null;
        if (FindTask(request.Container) is { } task)
            return Answer(await StopTaskAsync(task, Options(task, request.Signal, grace), context.CancellationToken));
        ContainerController controller = await FindAsync(request.Container, context);
        StopOptions options = Options(controller.Container, request.Signal, grace);
        return Answer(await StopAsync(controller, options, context.CancellationToken));
    });

    public override Task<ContainerResponse> KillContainer(KillContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        CancellationToken ct = context.CancellationToken;
        StandaloneContainer? task = FindTask(request.Container);
        ContainerController? controller = task is null ? await FindAsync(request.Container, context) : null;
        StandaloneContainer container = task ?? controller!.Container;
        string signal = request.Signal.Length > 0 ? request.Signal : KillSignal;
        int number = SignalName.NumberOf(signal) ?? throw ClusterError.Invalid($"Invalid signal: {signal}").ToRpcException();
        if (container.Status.State != LocalState.Running)
            throw ClusterError.FailedPrecondition($"Container {container.Name} is not running").ToRpcException();
        containers.Events.Tell("kill", container, Labels.Empty.With("signal", $"{number}"));
        if (number == SignalName.NumberOf(KillSignal))
        {
            return Answer(controller is null
                ? await StopTaskAsync(container, Killing, ct)
                : await EndAsync(controller, ContainerStateMachine.Kill, Killing, ct));
        }

        await containers.Runtime.SignalAsync(container.Id, signal, ct);
        return Answer(container);
    });

    public override Task<ContainerResponse> RenameContainer(RenameContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerController controller = await FindAsync(request.Container, context);
        return containers.Rename(controller, request.Name) is { } error ? throw error.ToRpcException() : Answer(controller.Container);
    });

    public override Task<ContainerResponse> RemoveContainer(RemoveContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        if (FindTask(request.Container) is { } task)
            return Answer(await RemoveTaskAsync(task, request.Force, context.CancellationToken));
        ContainerController controller = await FindAsync(request.Container, context);
        controller.Change(container => container.Status.State is LocalState.Created or LocalState.Exited or LocalState.Removing || request.Force
            ? container.Remove(request.Volumes)
            : throw StillRunning(container));
        return Answer(await controller.UntilAsync(static _ => false, context.CancellationToken));
    });

    public override async Task WaitContainer(
        WaitContainerRequest request, IServerStreamWriter<WaitContainerResponse> responseStream, ServerCallContext context)
    {
        if (FindTask(request.Container) is { } task)
        {
            await responseStream.WriteAsync(new WaitContainerResponse(), context.CancellationToken);
            task = await containers.Tasks.UntilAsync(
                task, now => request.Condition != WaitCondition.Removed && now.Status.State == LocalState.Exited,
                context.CancellationToken);
            await responseStream.WriteAsync(
                new WaitContainerResponse { Container = task.ToProto() }, context.CancellationToken);
            return;
        }

        ContainerController controller = await FindAsync(request.Container, context);
        int ends = controller.Ends;
        int exits = controller.Exits;
        await responseStream.WriteAsync(new WaitContainerResponse(), context.CancellationToken);
        await controller.UntilAsync(container => request.Condition switch
        {
            WaitCondition.Removed => false,
            _ when request.OneRun && controller.Exits != exits => true,
            WaitCondition.NextExit => controller.Ends != ends,
            _ => container.Status.State is LocalState.Created or LocalState.Exited,
        }, context.CancellationToken);

        // The counters may be ahead of the state that the condition saw. The exit code stays until the next exit.
        StandaloneContainer ended = controller.Container;
        await responseStream.WriteAsync(new WaitContainerResponse { Container = ended.ToProto() }, context.CancellationToken);
    }

    public override Task<ListContainersResponse> ListContainers(ListContainersRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        StandaloneContainer[] wanted = request.Container.Length == 0
            ? [.. containers.All.Select(static one => one.Container), .. request.Tasks ? containers.Tasks.All : []]
            : [(request.Tasks ? FindTask(request.Container) : null)
                ?? containers.Find(request.Container).OrThrow().Container];
        ListContainersResponse response = new() { Containers = { wanted.Select(containers.Show) } };
        if (!request.Sizes) return response;
        foreach (StandaloneContainer container in wanted)
        {
            Runtime.ContainerSize size =
                await containers.Runtime.MeasureFilesAsync(container.Id, context.CancellationToken);
            response.Sizes.Add(new Api.V1.ContainerSize { WrittenBytes = size.WrittenBytes, ImageBytes = size.ImageBytes });
        }

        return response;
    });

    public override async Task WatchContainers(
        WatchContainersRequest request, IServerStreamWriter<ContainerEvent> responseStream, ServerCallContext context)
    {
        IAsyncEnumerable<LocalEvent> events =
            containers.Events.Listen(new ClusterTime(request.SinceTicks), new ClusterTime(request.UntilTicks), context.CancellationToken);
        await responseStream.WriteAsync(new ContainerEvent(), context.CancellationToken);
        await foreach (LocalEvent one in events)
        {
            if (request.Tasks || one.Container is not { IsTask: true })
                await responseStream.WriteAsync(one.ToProto(), context.CancellationToken);
        }
    }

    public override async Task ReadContainerLogs(
        ReadContainerLogsRequest request, IServerStreamWriter<LogBatch> responseStream, ServerCallContext context)
    {
        StandaloneContainer? task = FindTask(request.Container);
        ContainerController? controller = task is null ? await FindAsync(request.Container, context) : null;
        string id = (task ?? controller!.Container).Id.ToString();
        LogQuery query = new(request.Follow, request.Tail, TimeOf(request.SinceTicks)) { Until = TimeOf(request.UntilTicks) };
        IAsyncEnumerable<IReadOnlyList<ContainerLogLine>> log = controller is null
            ? ReadTaskLogAsync(task!, query, context.CancellationToken)
            : new LocalLog(controller, containers.Runtime, containers.TimeProvider, request.OneRun)
                .ReadAsync(query, context.CancellationToken);
        await GuardAsync(async () =>
        {
            await foreach (IReadOnlyList<ContainerLogLine> lines in log)
            {
                LogBatch batch = new() { Lines = { lines.Select(line => LogPublications.ToProto(line, id, nodeId: "")) } };
                await responseStream.WriteAsync(batch, context.CancellationToken);
            }

            return true;
        });
    }

    public override async Task RunInContainer(
        IAsyncStreamReader<Api.V1.ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream, ServerCallContext context)
    {
        ExecStart start = await BeginAsync(requestStream, context);
        CancellationToken ct = context.CancellationToken;
        await AnswerAsync(new RelayedExecClient(requestStream, responseStream), responseStream, async call =>
        {
            if (_commands.Find(start.TaskId) is { } command) return await RunAsync(command, start, call, ct);
            ContainerController controller = await FindAsync(start.TaskId, context);
            if (controller.Container.Status.State != LocalState.Running)
                throw ClusterError.FailedPrecondition($"Container {controller.Container.Id} is not running").ToRpcException();
            ExecInstances.RefusePaused(controller.Container);
            return new ExecOutput { ExitCode = await containers.Runtime.ExecAsync(controller.Container.Id, ExecCodec.ToModel(start), call, ct) };
        }, ct);
    }

    public override async Task AttachContainer(
        IAsyncStreamReader<Api.V1.ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream, ServerCallContext context)
    {
        ExecStart start = await BeginAsync(requestStream, context);
        ContainerController controller = await FindAsync(start.TaskId, context);
        Model.Specs.StandaloneSpec spec = controller.Container.Spec;
        AttachedClients people = controller.People;
        using IDisposable reading = controller.Read();
        using AttachedClients.Attachment attachment = people.Attach(start.OneRun);
        IAsyncEnumerable<AttachedClients.Printed> printed = spec.HasPipes
            ? attachment.ReadAsync(context.CancellationToken)
            : new LocalLog(controller, containers.Runtime, containers.TimeProvider, start.OneRun)
                .Attach(context.CancellationToken);
        await responseStream.WriteAsync(new ExecOutput(), context.CancellationToken);
        await AnswerAsync(new RelayedExecClient(requestStream, responseStream), responseStream, async call =>
        {
            await new AttachedCall(call, people)
                .ServeAsync(printed, endsInput: spec.IsInteractiveOnce && !spec.Container.Tty, context.CancellationToken);
            return new ExecOutput { ExitCode = controller.Container.Status.ExitCode };
        }, context.CancellationToken);
    }

    public override Task<CommandResponse> CreateCommand(CreateCommandRequest request, ServerCallContext context) => GuardAsync(async () =>
        new CommandResponse { Command = (await _commands.CreateAsync(request.Start ?? new ExecStart(), context.CancellationToken)).ToProto() });

    public override Task<CommandResponse> GetCommand(GetCommandRequest request, ServerCallContext context) => Task.FromResult(new CommandResponse
    {
        Command = _commands.Find(request.Id)?.ToProto() ?? throw ClusterError.NotFound($"No such exec instance: {request.Id}").ToRpcException(),
    });

    public override Task<ReadContainerUsageResponse> ReadContainerUsage(ReadContainerUsageRequest request, ServerCallContext context) =>
        GuardAsync(async () =>
        {
            TaskId id = request.Container.Length > 0 ? await _commands.FindRunningAsync(request.Container, context.CancellationToken) : default;
            IReadOnlyList<Runtime.TaskUsage> all = await containers.Runtime.ReadUsageAsync(context.CancellationToken);
            if (id.IsNone)
            {
                HashSet<TaskId> own = [.. containers.All.Select(static controller => controller.Container.Id)];
                return new ReadContainerUsageResponse { Usages = { all.Where(usage => own.Contains(usage.TaskId)).Select(ExecServer.ToProto) } };
            }

            Runtime.TaskUsage usage = all.FirstOrDefault(usage => usage.TaskId == id)
                ?? throw ClusterError.FailedPrecondition($"Container {id} is not running").ToRpcException();
            return new ReadContainerUsageResponse { Usage = ExecServer.ToProto(usage) };
        });

    public override async Task<ResizeTerminalResponse> ResizeTerminal(ResizeTerminalRequest request, ServerCallContext context)
    {
        AttachedClients people = _commands.Find(request.Id)?.People ?? (await FindAsync(request.Id, context)).People;
        await people.TypeAsync(new Runtime.ExecInput.Resized(ExecCodec.ToModel(request.Size)), context.CancellationToken);
        return new ResizeTerminalResponse();
    }

    private static async Task<ExecStart> BeginAsync(IAsyncStreamReader<Api.V1.ExecInput> inputs, ServerCallContext context) =>
        await inputs.MoveNext(context.CancellationToken) && inputs.Current.Start is { } start
            ? start
            : throw ClusterError.Invalid("the first message must contain the build request").ToRpcException();

    /// <summary>
    /// Sends the result as the last response, then waits for the client to end the call: a pending read would consume
    /// the start of another call.
    /// </summary>
    private static async Task AnswerAsync(
        RelayedExecClient call, IServerStreamWriter<ExecOutput> answers, Func<RelayedExecClient, Task<ExecOutput>> serveAsync, CancellationToken ct)
    {
        ExecOutput end;
        try
        {
            end = await serveAsync(call);
        }
        catch (Exception e) when (!ct.IsCancellationRequested)
        {
            end = new ExecOutput { Error = e is RpcException error ? error.Status.Detail : e.Message };
        }

        await answers.WriteAsync(end, ct);
        await call.DrainAsync(CancellationToken.None);
    }

    /// <summary>Streams all output to the caller, unless the command is detached.</summary>
    private async Task<ExecOutput> RunAsync(ExecInstance command, ExecStart start, RelayedExecClient call, CancellationToken ct)
    {
        CancellationToken daemon = await containers.WhenRunningAsync(ct);
        if (start.Detached)
        {
            command.Detach();
            if (!command.IsRunning) _ = command.RunAsync(containers.Runtime, daemon, ct); // its exit code says how it went
            return new ExecOutput();
        }

        using AttachedClients.Attachment attachment = command.People.Attach();
        Task<int> running = command.RunAsync(containers.Runtime, daemon, ct);
        if (running.IsFaulted) await running; // it was run already: nobody ends what is read now
        await new AttachedCall(call, command.People).ServeAsync(attachment.ReadAsync(ct), endsInput: command.Start.Terminal is null, ct);
        return new ExecOutput { ExitCode = await running };
    }

    private async Task<ContainerController> FindAsync(string name, ServerCallContext context)
    {
        await GuardAsync(() => containers.WhenRunningAsync(context.CancellationToken));
        return FindTask(name) is { } task ? throw NotForTasks(task) : containers.Find(name).OrThrow();
    }

    private static RpcException StillRunning(StandaloneContainer container) => ClusterError.FailedPrecondition(
        $"You cannot remove a running container {container.Id}. "
        + "Stop the container before attempting removal or force remove").ToRpcException();

    /// <summary>Does nothing if the container is not running.</summary>
    private Task<StandaloneContainer> StopAsync(
        ContainerController controller, StopOptions options, CancellationToken ct, bool isStartedAgain = false) =>
        EndAsync(controller, (container, now) => container.Stop(now, isStartedAgain), options, ct);

    private async Task<StandaloneContainer> EndAsync(
        ContainerController controller, Func<StandaloneContainer, ClusterTime, StandaloneContainer> end,
        StopOptions options, CancellationToken ct)
    {
        ClusterTime now = ClusterTime.FromUtc(containers.TimeProvider.GetUtcNow());
        controller.Change(container => end(container, now), options);
        return await controller.UntilAsync(static container => container.Status.State is LocalState.Created or LocalState.Exited, ct);
    }

    /// <summary>A negative grace period means no limit, which in practice is the timer's maximum of 24 days.</summary>
    private static StopOptions Options(StandaloneContainer container, string signal, long? graceTicks)
    {
        const long Longest = int.MaxValue * TimeSpan.TicksPerMillisecond;
        StopOptions own = container.Stopping;
        if (signal.Length > 0 && SignalName.NumberOf(signal) is null) throw ClusterError.Invalid($"Invalid signal: {signal}").ToRpcException();
        return new StopOptions(signal.Length > 0 ? signal : own.Signal, graceTicks switch
        {
            null => own.Grace,
            < 0 or > Longest => new TimeSpan(Longest),
            { } ticks => new TimeSpan(ticks),
        });
    }

    private static DateTimeOffset? TimeOf(long ticks) => ticks > 0 ? new ClusterTime(ticks).ToUtc() : null;

    private ContainerResponse Answer(StandaloneContainer container) => new() { Container = containers.Show(container) };
}
