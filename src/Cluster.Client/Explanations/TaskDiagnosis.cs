using System.Globalization;
using Cluster.Model.Health;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Client.Explanations;

/// <summary>
/// Explains why a service's task is not running or keeps restarting. It makes the sentences for <c>explain</c>, the
/// task lists and the commands that wait. Why no node suits a task is in <c>FilterReasons</c> of Cluster.Control. Pure.
/// </summary>
/// <param name="Service">The task's service.</param>
/// <param name="Task">The task that should run or, if there is no replacement, the one that terminated.</param>
/// <param name="Ended">The slot's last task that exited on its own. Null if none has recently.</param>
/// <param name="Ends">The number of consecutive tasks that exited.</param>
/// <param name="Since">The time at which the first of them exited.</param>
/// <param name="IsAtLeast">Whether the count is a lower bound, because managers before
/// <see cref="Model.FeatureLevels.Second"/> do not count.</param>
internal sealed record TaskDiagnosis(ServiceRecord Service, TaskRecord Task, TaskRecord? Ended, int Ends, ClusterTime Since, bool IsAtLeast)
{
    private const int SignalBase = 128, LastSignal = 64;

    /// <summary>A task that has run this long has recovered from the problem that ended its predecessors.</summary>
    private static readonly TimeSpan Recovered = TimeSpan.FromMinutes(10);

    public string Name => TaskName.Short(Service.Spec.Name, Task.Slot, Task.SlotNode);

    /// <summary>Whether the task has terminated and has no replacement.</summary>
    public bool IsOver => Task == Ended && Task.DesiredState > TaskState.Running;

    /// <summary>Whether the task has just terminated, and the managers have yet to decide whether it gets a replacement.</summary>
    public bool IsUndecided => Task == Ended && Task.DesiredState == TaskState.Running
        && Service.Spec.Restart is { Condition: RestartCondition.None } or { MaxAttempts: > 0 };

    /// <summary>Whether the task waits for a node. Only then is placement information relevant.</summary>
    public bool WaitsForNode => Task.Status is { State: TaskState.Pending, Error.Length: > 0 };

    /// <summary>Whether a task has exited or reports why it is stuck. Otherwise it is just slow to start.</summary>
    public bool HasReason => Ended is not null || Task.Status.Error.Length > 0 || Task.WaitsForOthers;

    /// <summary>The text that tasks with the same problem share.</summary>
    public string Reason => Ended is not null ? ReasonOf(Ended.Status) : Task.Status.Error;

    /// <summary>Returns the tasks that are not running or have exited recently, in slot order.</summary>
    public static IReadOnlyList<TaskDiagnosis> Of(ServiceRecord service, IEnumerable<TaskRecord> tasks, ClusterTime now) =>
    [
        .. tasks.Where(task => service.Job?.Includes(task) != false)
            .GroupBy(static task => (task.Slot, task.SlotNode)).OrderBy(static slot => slot.Key.Slot)
            .SelectMany(slot => OfSlot(service, [.. slot.OrderByDescending(static task => (task.Meta.CreatedVersion, task.Id.Value))], now)),
    ];

    /// <summary>Describes what happened to the task, starting with the verb.</summary>
    public string Describe(ClusterTime now)
    {
        if (Task.Status.Cause == TaskCause.NotReady) return $"gets no traffic, {Task.Status.Error.ReplaceLineEndings(" ")}".TrimEnd(',', ' ');
        if (Task.Status.Cause == TaskCause.AwaitingRestart) return $"waits for its turn to restart, {Task.Status.Error.ReplaceLineEndings(" ")}";
        if (Ended is null) return DescribeStart(now);
        string verb = Ended.Status.State switch { TaskState.Rejected => "could not start", TaskState.Complete => "ended", _ => "failed" };
        string often = Ends > 1
            ? string.Create(CultureInfo.InvariantCulture, $"{(IsAtLeast ? "at least " : "")}{Ends} times in {Duration(now - Since)}")
            : $"{Duration(now - Ended.Status.Since)} ago";
        if (HasStartedSince)
            return $"has been running for {Duration(now - Task.Status.Since)}; before that it could not start: {Reason}";
        return $"{verb} {often}, {ReasonOf(Ended.Status)}, {DescribeNext(now)}";
    }

    /// <summary>Returns the command that helps, or null if there is none.</summary>
    public string? Advice()
    {
        string service = Service.Spec.Name;
        if (Task.WaitsForOthers && Service.Gate is { Dependency.Length: > 0 } gate) return $"'cluster explain {gate.Dependency}' shows details";
        if (Task.WaitsForOthers && !Service.Spec.DependsOn.IsEmpty) return $"'cluster explain {Service.Spec.DependsOn[0].Service}' shows details";
        if (HasStartedSince) return null;
        if (Ended is null) return AdviceForStart();
        if (Ended.Status.Cause == TaskCause.NoImageForPlatform)
            return $"build the image for that platform too; 'cluster service update --image IMAGE {service}' looks up its platforms again";
        if (Ended.Status.Cause == TaskCause.NoImage)
            return $"'cluster service update --image IMAGE {service}' sets another image, 'cluster image load' loads this one";
        if (Ended.Status.Cause == TaskCause.OutOfMemory)
            return $"'cluster service update --limit-memory SIZE {service}' raises the limit";
        if (Ended.Status.Cause == TaskCause.NodeOutOfMemory)
            return $"'cluster service update --reserve-memory SIZE {service}' places it on a node with enough memory";
        if (Ended.Status.Cause == TaskCause.Evicted) return $"'cluster service stats --since 1h {service}' shows what it has used";
        return Ended.Status.State == TaskState.Rejected ? null : $"'cluster service logs {service}' shows its full output";
    }

    /// <summary>Returns the reason why a task terminated, without the words common to all errors of its kind.</summary>
    public static string ReasonOf(TaskStatus end)
    {
        if (end.ExitCode is not { } code || end.Cause is TaskCause.Unhealthy or TaskCause.Fenced or TaskCause.Evicted)
            return end.Error.Length > 0 ? end.Error.ReplaceLineEndings(" ") : end.Message;
        string? memory = end.Cause switch
        {
            TaskCause.OutOfMemory => TaskStatus.OutOfMemory,
            TaskCause.NodeOutOfMemory => TaskStatus.NodeOutOfMemory,
            TaskCause.EarlierOutOfMemory => TaskStatus.EarlierOutOfMemory,
            _ => null,
        };
        string more = memory is not null ? $": {memory}"
            : code is > SignalBase and <= SignalBase + LastSignal ? $" (signal {(code - SignalBase).ToString(CultureInfo.InvariantCulture)})"
            : "";
        return $"exit code {code.ToString(CultureInfo.InvariantCulture)}{more}";
    }

    /// <summary>Earlier tasks could not start, and this one runs: the cause is gone.</summary>
    private bool HasStartedSince => Ended?.Status.State == TaskState.Rejected && Task.Status.State == TaskState.Running;

    private bool IsAwaitingHealth => Task.Status is { State: TaskState.Starting, Cause: TaskCause.AwaitingHealth };

    private static IEnumerable<TaskDiagnosis> OfSlot(ServiceRecord service, TaskRecord[] newestFirst, ClusterTime now)
    {
        TaskRecord[] wanted = [.. newestFirst.Where(static task => task.DesiredState <= TaskState.Running)];
        if (wanted.Length == 0)
        {
            // A task without a replacement was the last attempt.
            if (newestFirst[0] is { DesiredState: TaskState.Shutdown, Status.State: TaskState.Failed or TaskState.Rejected } last)
                yield return Make(service, last, last, newestFirst);
            yield break;
        }

        foreach (TaskRecord task in wanted.Where(task => task.Status.State != TaskState.Complete || !service.Spec.Mode.IsJob()))
        {
            TaskRecord? ended = HasEnded(task) ? task : task.StartAfter.IsNone ? null
                : newestFirst.FirstOrDefault(older => older.Meta.CreatedVersion < task.Meta.CreatedVersion && older.Template == task.Template);
            if (ended is not null && !HasEnded(ended)) ended = null;
            bool runsWell = task.Status is { IsReady: true, Error.Length: 0 } && (ended is null || now - task.Status.Since > Recovered);
            if (!runsWell) yield return Make(service, task, ended, newestFirst);
        }
    }

    private static TaskDiagnosis Make(ServiceRecord service, TaskRecord task, TaskRecord? ended, TaskRecord[] newestFirst)
    {
        if (ended is null) return new(service, task, null, 0, default, IsAtLeast: false);
        bool isItself = task == ended;
        if (task.EndedBefore > 0) return new(service, task, ended, task.EndedBefore + (isItself ? 1 : 0), task.FirstEndedAt, IsAtLeast: false);
        TaskRecord[] known =
            [.. newestFirst.SkipWhile(other => other != ended).TakeWhile(other => HasEnded(other) && other.Template == ended.Template)];
        return new(service, task, ended, known.Length, known[^1].Status.Since, IsAtLeast: known.Length > 1);
    }

    /// <summary>Whether the task terminated on its own rather than on request.</summary>
    private static bool HasEnded(TaskRecord task) => task.Status.State is TaskState.Failed or TaskState.Rejected or TaskState.Complete;

    private static string Duration(TimeSpan span)
    {
        string text = DurationText.Of(span < TimeSpan.Zero ? TimeSpan.Zero : span);
        return string.Concat(text[..1].ToLowerInvariant(), text.AsSpan(1));
    }

    private string? AdviceForStart()
    {
        if (IsAwaitingHealth) return $"'cluster task exec {Name} COMMAND' runs a command in its container";
        if (Task.Status is not { State: TaskState.Starting, Cause: TaskCause.AwaitingPort }) return null;
        string ports = string.Join(" or ", Service.Spec.Ports.Select(static port => port.TargetPort).Distinct());
        return $"its program must listen on port {ports}; 'cluster service logs {Service.Spec.Name}' often shows the port that it uses";
    }

    private string DescribeStart(ClusterTime now)
    {
        if (Task.WaitsForOthers) return $"waits for {string.Join(", ", Service.Spec.DependsOn.Select(static other => other.Service))}";
        string error = Task.Status.Error.ReplaceLineEndings(" ");
        string time = Duration(now - (Task.Status.Since.IsNone ? Task.Meta.CreatedAt : Task.Status.Since));
        if (IsAwaitingHealth) return $"started {time} ago, not healthy yet: {(error.Length > 0 ? error : "its health check has not succeeded")}";

        // In earlier states the error comes from the managers, which leave the message unchanged. Nodes put their
        // current step in the message.
        bool isOfNode = Task.Status.State is > TaskState.Assigned and < TaskState.Running;
        string reason = error.Length == 0 ? Task.Status.Message : isOfNode ? $"{Task.Status.Message}: {error}" : error;
        return $"{Task.Status.State.ToString().ToLowerInvariant()} for {time}, {reason}";
    }

    private string DescribeNext(ClusterTime now) => Task switch
    {
        _ when IsOver || (Task == Ended && Service.Spec.Restart.Condition == RestartCondition.None) => "and is not restarted",
        _ when IsUndecided => "and is restarted if it has attempts left",
        { DesiredState: TaskState.Ready } when Task.StartAfter > now => $"next attempt in {Duration(Task.StartAfter - now)}",
        { Status.State: TaskState.Running } => $"and has been running again for {Duration(now - Task.Status.Since)}",
        { Status.Error.Length: > 0 } when Task != Ended => $"now {DescribeStart(now)}",
        _ => "restarting",
    };
}
