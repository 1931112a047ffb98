using Cluster.Agent.Exec;
using Cluster.Agent.Runtime;
using Cluster.Agent.Sessions;
using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Model.Parsing;
using Grpc.Core;
using static Cluster.Agent.Hosting.LocalAnswers;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Agent.Local;

/// <summary>The containers of this machine on the daemon's local socket.</summary>
internal sealed partial class LocalContainerService(LocalContainers containers) : Api.V1.LocalContainers.LocalContainersBase
{
    private const string KillSignal = "SIGKILL";

    private readonly LocalCommands _commands = new(containers);

    public override Task<ContainerResponse> CreateContainer(CreateContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        Model.Specs.LocalContainerSpec spec = Read(request.Spec, Api.Codec.LocalContainerCodec.ToModel);
        return Answer((await containers.CreateAsync(spec, context.CancellationToken)).OrThrow().Container);
    });

    public override Task<ContainerResponse> StartContainer(StartContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        StopOptions options = Options(keeper, "", request.HasGraceTicks ? request.GraceTicks : null);
        if (request.Restart) await StopAsync(keeper, options, context.CancellationToken, isStartedAgain: true);
        keeper.Change(container => container.Status.State != LocalState.Removing ? container.Start() : throw Refusal.FailedPrecondition(
            $"container {container.Name} is marked for removal and cannot be started").ToRpcException());
        LocalContainer now = await keeper.UntilAsync(static container => container.Status.State != LocalState.Starting, context.CancellationToken);
        return now.Status.Error.Length == 0 ? Answer(now) : throw Refusal.FailedPrecondition(now.Status.Error).ToRpcException();
    });

    public override Task<ContainerResponse> StopContainer(StopContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        StopOptions options = Options(keeper, request.Signal, request.HasGraceTicks ? request.GraceTicks : null);
        return Answer(await StopAsync(keeper, options, context.CancellationToken));
    });

    public override Task<ContainerResponse> KillContainer(KillContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        string signal = request.Signal.Length > 0 ? request.Signal : KillSignal;
        int number = SignalName.NumberOf(signal) ?? throw Refusal.Invalid($"Invalid signal: {signal}").ToRpcException();
        if (keeper.Container.Status.State != LocalState.Running)
            throw Refusal.FailedPrecondition($"Container {keeper.Container.Name} is not running").ToRpcException();
        if (number == SignalName.NumberOf(KillSignal))
            return Answer(await StopAsync(keeper, new StopOptions(KillSignal, TimeSpan.Zero), context.CancellationToken));
        await containers.Runtime.SignalAsync(keeper.Container.Id, signal, context.CancellationToken);
        return Answer(keeper.Container);
    });

    public override Task<ContainerResponse> RenameContainer(RenameContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        return containers.Rename(keeper, request.Name) is { } refusal ? throw refusal.ToRpcException() : Answer(keeper.Container);
    });

    public override Task<ContainerResponse> RemoveContainer(RemoveContainerRequest request, ServerCallContext context) => GuardAsync(async () =>
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        keeper.Change(container => container.Status.State is LocalState.Created or LocalState.Exited or LocalState.Removing || request.Force
            ? container.Remove()
            : throw Refusal.FailedPrecondition($"You cannot remove a running container {container.Id}. "
                + "Stop the container before attempting removal or force remove").ToRpcException());
        return Answer(await keeper.UntilAsync(static _ => false, context.CancellationToken));
    });

    public override async Task WaitContainer(
        WaitContainerRequest request, IServerStreamWriter<WaitContainerResponse> responseStream, ServerCallContext context)
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        int ends = keeper.Ends;
        await responseStream.WriteAsync(new WaitContainerResponse(), context.CancellationToken);
        LocalContainer ended = await keeper.UntilAsync(container => request.Condition switch
        {
            WaitCondition.NextExit => keeper.Ends != ends,
            WaitCondition.Removed => false,
            _ => container.Status.State is LocalState.Created or LocalState.Exited,
        }, context.CancellationToken);
        await responseStream.WriteAsync(new WaitContainerResponse { Container = ended.ToProto() }, context.CancellationToken);
    }

    public override Task<ListContainersResponse> ListContainers(ListContainersRequest request, ServerCallContext context)
    {
        IReadOnlyList<ContainerKeeper> wanted = request.Container.Length == 0 ? containers.All : [containers.Find(request.Container).OrThrow()];
        return Task.FromResult(new ListContainersResponse { Containers = { wanted.Select(keeper => containers.Show(keeper.Container)) } });
    }

    public override async Task WatchContainers(
        WatchContainersRequest request, IServerStreamWriter<ContainerEvent> responseStream, ServerCallContext context)
    {
        IAsyncEnumerable<LocalEvent> events =
            containers.Events.Listen(new ClusterTime(request.SinceTicks), new ClusterTime(request.UntilTicks), context.CancellationToken);
        await responseStream.WriteAsync(new ContainerEvent(), context.CancellationToken);
        await foreach (LocalEvent one in events) await responseStream.WriteAsync(one.ToProto(), context.CancellationToken);
    }

    public override async Task ReadContainerLogs(
        ReadContainerLogsRequest request, IServerStreamWriter<LogBatch> responseStream, ServerCallContext context)
    {
        ContainerKeeper keeper = await FindAsync(request.Container, context);
        string id = keeper.Container.Id.ToString();
        LocalLog log = new(keeper, containers.Runtime, containers.TimeProvider);
        LogQuery query = new(request.Follow, request.Tail, TimeOf(request.SinceTicks)) { Until = TimeOf(request.UntilTicks) };
        await GuardAsync(async () =>
        {
            await foreach (IReadOnlyList<ContainerLogLine> lines in log.ReadAsync(query, context.CancellationToken))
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
        await AnswerAsync(new ExecCall(requestStream, responseStream), responseStream, async call =>
        {
            if (_commands.Find(start.TaskId) is { } command) return await RunAsync(command, start, call, ct);
            ContainerKeeper keeper = await FindAsync(start.TaskId, context);
            if (keeper.Container.Status.State != LocalState.Running)
                throw Refusal.FailedPrecondition($"Container {keeper.Container.Id} is not running").ToRpcException();
            LocalCommands.RefusePaused(keeper.Container);
            return new ExecOutput { ExitCode = await containers.Runtime.ExecAsync(keeper.Container.Id, ExecCodec.ToModel(start), call, ct) };
        }, ct);
    }

    public override async Task AttachContainer(
        IAsyncStreamReader<Api.V1.ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream, ServerCallContext context)
    {
        ContainerKeeper keeper = await FindAsync((await BeginAsync(requestStream, context)).TaskId, context);
        Model.Specs.LocalContainerSpec spec = keeper.Container.Spec;
        AttachedPeople people = keeper.People;
        using IDisposable reading = keeper.Read();
        using AttachedPeople.Attachment attachment = people.Attach();
        IAsyncEnumerable<AttachedPeople.Printed> printed = spec.HasPipes
            ? attachment.ReadAsync(context.CancellationToken)
            : new LocalLog(keeper, containers.Runtime, containers.TimeProvider).Attach(context.CancellationToken);
        await responseStream.WriteAsync(new ExecOutput(), context.CancellationToken);
        await AnswerAsync(new ExecCall(requestStream, responseStream), responseStream, async call =>
        {
            await new AttachedCall(call, people)
                .ServeAsync(printed, endsInput: spec.IsInteractiveOnce && !spec.Container.Tty, context.CancellationToken);
            return new ExecOutput { ExitCode = keeper.Container.Status.ExitCode };
        }, context.CancellationToken);
    }

    public override Task<CommandResponse> CreateCommand(CreateCommandRequest request, ServerCallContext context) => GuardAsync(async () =>
        new CommandResponse { Command = (await _commands.CreateAsync(request.Start ?? new ExecStart(), context.CancellationToken)).ToProto() });

    public override Task<CommandResponse> GetCommand(GetCommandRequest request, ServerCallContext context) => Task.FromResult(new CommandResponse
    {
        Command = _commands.Find(request.Id)?.ToProto() ?? throw Refusal.NotFound($"No such exec instance: {request.Id}").ToRpcException(),
    });

    public override Task<ReadContainerUsageResponse> ReadContainerUsage(ReadContainerUsageRequest request, ServerCallContext context) =>
        GuardAsync(async () =>
        {
            TaskId id = request.Container.Length > 0 ? await _commands.FindRunningAsync(request.Container, context.CancellationToken) : default;
            IReadOnlyList<Runtime.TaskUsage> all = await containers.Runtime.ReadUsageAsync(context.CancellationToken);
            if (id.IsNone)
            {
                HashSet<TaskId> own = [.. containers.All.Select(static keeper => keeper.Container.Id)];
                return new ReadContainerUsageResponse { Usages = { all.Where(usage => own.Contains(usage.TaskId)).Select(ExecServer.ToProto) } };
            }

            Runtime.TaskUsage usage = all.FirstOrDefault(usage => usage.TaskId == id)
                ?? throw Refusal.FailedPrecondition($"Container {id} is not running").ToRpcException();
            return new ReadContainerUsageResponse { Usage = ExecServer.ToProto(usage) };
        });

    public override async Task<ResizeTerminalResponse> ResizeTerminal(ResizeTerminalRequest request, ServerCallContext context)
    {
        AttachedPeople people = _commands.Find(request.Id)?.People ?? (await FindAsync(request.Id, context)).People;
        await people.TypeAsync(new Runtime.ExecInput.Resized(ExecCodec.ToModel(request.Size)), context.CancellationToken);
        return new ResizeTerminalResponse();
    }

    private static async Task<ExecStart> BeginAsync(IAsyncStreamReader<Api.V1.ExecInput> inputs, ServerCallContext context) =>
        await inputs.MoveNext(context.CancellationToken) && inputs.Current.Start is { } start
            ? start
            : throw Refusal.Invalid("the first message must say what is wanted").ToRpcException();

    /// <summary>
    /// The last answer says how it went. The caller ends the call then, which is waited for: a read that was left behind would take the beginning of
    /// another call.
    /// </summary>
    private static async Task AnswerAsync(
        ExecCall call, IServerStreamWriter<ExecOutput> answers, Func<ExecCall, Task<ExecOutput>> serveAsync, CancellationToken ct)
    {
        ExecOutput end;
        try
        {
            end = await serveAsync(call);
        }
        catch (Exception e) when (!ct.IsCancellationRequested)
        {
            end = new ExecOutput { Error = e is RpcException refusal ? refusal.Status.Detail : e.Message };
        }

        await answers.WriteAsync(end, ct);
        await call.DrainAsync(CancellationToken.None);
    }

    /// <summary>Who has it run hears of all that it prints, unless it is to run by itself.</summary>
    private async Task<ExecOutput> RunAsync(LocalCommand command, ExecStart start, ExecCall call, CancellationToken ct)
    {
        if (start.Detached)
        {
            _ = command.RunAsync(containers.Runtime, await containers.WhenRunningAsync(ct)); // its exit code says how it went
            return new ExecOutput();
        }

        using AttachedPeople.Attachment attachment = command.People.Attach();
        Task<int> running = command.RunAsync(containers.Runtime, ct);
        if (running.IsFaulted) await running; // it was run already: nobody ends what is read now
        await new AttachedCall(call, command.People).ServeAsync(attachment.ReadAsync(ct), endsInput: command.Start.Terminal is null, ct);
        return new ExecOutput { ExitCode = await running };
    }

    private async Task<ContainerKeeper> FindAsync(string name, ServerCallContext context)
    {
        await GuardAsync(() => containers.WhenRunningAsync(context.CancellationToken));
        return containers.Find(name).OrThrow();
    }

    /// <summary>One that does not run stays so.</summary>
    private async Task<LocalContainer> StopAsync(ContainerKeeper keeper, StopOptions options, CancellationToken ct, bool isStartedAgain = false)
    {
        ClusterTime now = ClusterTime.FromUtc(containers.TimeProvider.GetUtcNow());
        keeper.Change(container => container.Stop(now, isStartedAgain), options);
        return await keeper.UntilAsync(static container => container.Status.State is LocalState.Created or LocalState.Exited, ct);
    }

    /// <summary>Negative: as long as it takes. A timer has an end, though: 24 days.</summary>
    private static StopOptions Options(ContainerKeeper keeper, string signal, long? graceTicks)
    {
        const long Longest = int.MaxValue * TimeSpan.TicksPerMillisecond;
        StopOptions own = keeper.Container.Stopping;
        if (signal.Length > 0 && SignalName.NumberOf(signal) is null) throw Refusal.Invalid($"Invalid signal: {signal}").ToRpcException();
        return new StopOptions(signal.Length > 0 ? signal : own.Signal, graceTicks switch
        {
            null => own.Grace,
            < 0 or > Longest => new TimeSpan(Longest),
            { } ticks => new TimeSpan(ticks),
        });
    }

    private static DateTimeOffset? TimeOf(long ticks) => ticks > 0 ? new ClusterTime(ticks).ToUtc() : null;

    private ContainerResponse Answer(LocalContainer container) => new() { Container = containers.Show(container) };
}
