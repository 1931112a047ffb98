using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.Api;
using Cluster.Manager.Audit;
using Cluster.Manager.Authorization;
using Cluster.Manager.EventLoop;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Store;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Task = System.Threading.Tasks.Task;
using TaskState = Cluster.Model.States.TaskState;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Manager.NodeRelay;

/// <summary>Runs commands in containers for users. The audit trail and the manager's log record each caller and container.</summary>
internal sealed partial class ExecService(
    NodeExec nodes, Observed<StoreSnapshot> committed, Authorizer authorizer, AuditTrail audit, ILogger<ExecService> logger)
    : V1.Exec.ExecBase
{
    public override async Task Run(
        IAsyncStreamReader<ExecInput> requestStream, IServerStreamWriter<ExecOutput> responseStream, ServerCallContext context)
    {
        ExecStart start = await requestStream.MoveNext(context.CancellationToken) && requestStream.Current.Start is { } first
            ? first
            : throw Replies.Refused(ErrorKind.Invalid, "start: the first message says what to run");
        if (start.Attach)
        {
            await AttachAsync(start, requestStream, responseStream, context);
            return;
        }

        bool isSignal = start.Signal.Length > 0;
        if (isSignal && SignalName.NumberOf(start.Signal) is null)
            throw Replies.Refused(ErrorKind.Invalid, $"signal: unknown signal '{start.Signal}': write TERM, SIGHUP or 9");
        if (start.ForwardPort is < 0 or > ushort.MaxValue)
            throw Replies.Refused(ErrorKind.Invalid, "forward_port: a port is from 1 to 65535");
        if (start.ListProcesses || isSignal || start.ForwardPort > 0) start.Command.Clear();
        else if (start.Command is not [{ Length: > 0 }, ..]) throw Replies.Refused(ErrorKind.Invalid, "command: none is given");
        TaskRecord task = Lookup.Task(committed.Current, start.TaskId).OrThrow();
        if (!HasProcess(task.Status)) throw NotRunning(committed.Current, task);

        start = UsersPartOf(start);
        (start.TaskId, start.NodeId) = (task.Id.ToString(), task.NodeId.ToString());
        start.ForwardOnHost = committed.Current.GetTemplate(task.Template)?.Network == Model.Specs.NetworkMode.Host;
        if (start.ForwardPort > 0)
            LogRun(authorizer.CallerOf(context).Actor, $"a connection to port {start.ForwardPort}", task.Id);
        else if (isSignal) LogRun(authorizer.CallerOf(context).Actor, $"kill -s {start.Signal}", task.Id);
        else if (!start.ListProcesses) LogRun(authorizer.CallerOf(context).Actor, start.Command[0], task.Id);
        audit.RecordExec(authorizer.CallerOf(context), committed.Current, task, start);
        await nodes.RunAsync(start, requestStream, responseStream, context.CancellationToken);
    }

    private async Task AttachAsync(
        ExecStart given, IAsyncStreamReader<ExecInput> input, IServerStreamWriter<ExecOutput> output, ServerCallContext context)
    {
        StoreSnapshot view = committed.Current;
        TaskRecord task = Lookup.Task(view, given.TaskId).OrThrow();
        if (view.GetTemplate(task.Template)?.Container is not { OneOff: { } origin } container || task.NodeId.IsNone)
            throw Replies.Refused(ErrorKind.FailedPrecondition, $"attach: {given.TaskId} is not a one-off task on a node");
        string program = container.Command.Concat(container.Args).FirstOrDefault() ?? "the image's command";
        LogRun(authorizer.CallerOf(context).Actor, $"{program}, as a one-off task of service {origin.Service},", task.Id);
        audit.RecordAttach(authorizer.CallerOf(context), view, task);
        ExecStart start = new() { TaskId = task.Id.ToString(), NodeId = task.NodeId.ToString(), Attach = true, Terminal = given.Terminal };
        await nodes.RunAsync(start, input, output, context.CancellationToken);
    }

    /// <summary>The other fields ask a node for images, volumes or calls to drivers. Only managers set them.</summary>
    private static ExecStart UsersPartOf(ExecStart start) => new()
    {
        Command = { start.Command },
        Env = { start.Env },
        User = start.User,
        WorkingDirectory = start.WorkingDirectory,
        Interactive = start.Interactive,
        Terminal = start.Terminal,
        ListProcesses = start.ListProcesses,
        Detached = start.Detached,
        Signal = start.Signal,
        OneRun = start.OneRun,
        ForwardPort = start.ForwardPort,
    };

    /// <summary>
    /// Exec also works before the program is healthy or listening, which is when users want to inspect its container.
    /// </summary>
    private static bool HasProcess(TaskStatus status) => status is { State: TaskState.Running } or { State: TaskState.Starting, Pid: > 0 };

    private static RpcException NotRunning(StoreSnapshot view, TaskRecord task)
    {
        string service = view.GetService(task.ServiceId)?.Spec.Name ?? task.ServiceId.ToString();
        return Replies.Refused(
            ErrorKind.FailedPrecondition,
            $"task {TaskName.Short(service, task.Slot, task.SlotNode)} is not running, it is {task.Status.State.ToString().ToLowerInvariant()}: "
                + $"'cluster explain {service}' shows why");
    }

    [LoggerMessage(LogLevel.Information, "{Actor} runs {Program} in the container of task {TaskId}")]
    private partial void LogRun(string actor, string program, TaskId taskId);
}
