using System.Globalization;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.States;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Client.Services;

/// <summary>
/// Tracks how far a service is from its spec, from an initial list and later changes. Tasks on nodes that are down do
/// not count, because it is unknown when or whether they stop. Pure: no clock, no calls.
/// </summary>
internal sealed class ServiceProgress(ServiceRecord service, IEnumerable<TaskRecord> tasks, IEnumerable<NodeRecord> nodes)
{
    private readonly Dictionary<TaskId, TaskRecord> _tasks = tasks.ToDictionary(task => task.Id);
    private readonly Dictionary<NodeId, NodeRecord> _nodes = nodes.ToDictionary(node => node.Id);

    public ServiceRecord Service { get; private set; } = service;

    public IEnumerable<TaskRecord> Tasks => _tasks.Values;

    public bool IsRemoved { get; private set; }

    public bool IsGlobal => Service.Spec.Mode.IsGlobal();

    /// <summary>Whether the service's tasks run to completion.</summary>
    public bool IsJob => Service.Spec.Mode.IsJob();

    /// <summary>
    /// The desired number of tasks. For a global service, it is the number of nodes that can take one now.
    /// </summary>
    public int Wanted => IsGlobal ? _nodes.Values.Count(Fits) : Service.Spec.Replicas;

    /// <summary>The nodes that lack the current task of a global service only because they cannot start tasks.</summary>
    public IEnumerable<NodeRecord> LeftOut => IsGlobal
        ? _nodes.Values.Where(node => node.IsObstructed && IsEligible(node) && !IsDoneOn(node.Id))
        : [];

    public void Put(ServiceRecord changed)
    {
        if (changed.Meta.Version > Service.Meta.Version) Service = changed;
    }

    /// <summary>Ignores changes that are older than the stored state.</summary>
    public void Put(TaskRecord changed)
    {
        if (!_tasks.TryGetValue(changed.Id, out TaskRecord? held) || changed.Meta.Version > held.Meta.Version) _tasks[changed.Id] = changed;
    }

    public void Put(NodeRecord changed) => _nodes[changed.Id] = changed;

    public void Delete(TaskId id) => _tasks.Remove(id);

    /// <summary>Treats a removed node as down, because its tasks will never report again.</summary>
    public void Delete(NodeId id)
    {
        if (_nodes.TryGetValue(id, out NodeRecord? node)) _nodes[id] = node with { Status = node.Status with { State = NodeState.Down } };
    }

    public void DeleteService() => IsRemoved = true;

    /// <summary>
    /// Returns each slot's current task, in slot order: the newest one, preferring tasks that should run.
    /// </summary>
    public IReadOnlyList<TaskRecord> Slots() =>
        [.. _tasks.Values.Where(task => task.DesiredState < TaskState.Remove && IsOfPresentRun(task) && IsWaitedFor(task))
            .GroupBy(task => task.Slot).OrderBy(slot => slot.Key)
            .Select(slot => slot.MaxBy(task => (!IsJob && task.DesiredState <= TaskState.Running, task.Meta.CreatedVersion, task.Id.Value))!)];

    public int Done => Slots().Count(IsDone);

    /// <summary>What is awaited, or the step of a canary or blue-green update, as an addition to a line; otherwise empty.</summary>
    public string Step => Service switch
    {
        { Gate: { Dependency.Length: > 0 } gate } => $"; the new version waits for {gate.Dependency}",
        { Update.Trial: { } trial } => $"; {trial.Describe(Service.Spec.Update)}",
        _ when AwaitsFirstResponse && IsConverged => "; waiting for its first response",
        _ => "",
    };

    /// <summary>Whether a new service with routes runs, and has yet to serve a request. Scaling does not wait for that.</summary>
    public bool AwaitsFirstResponse =>
        Service.FirstResponse is not null && !IsOfScaling && Slots().Any(static task => task.Status.State == TaskState.Running);

    /// <summary>Whether only the number of tasks was changed, so that those of the previous version will do.</summary>
    public bool IsOfScaling { get; init; }

    /// <summary>Whether the service is being scaled while its new version is held back.</summary>
    public bool ScalesPreviousVersion => IsOfScaling && Service.Gate is { Dependency.Length: > 0, Previous.IsNone: false };

    /// <summary>
    /// Whether every slot matches the spec and no unwanted task still runs. An update is monitored for a while longer.
    /// </summary>
    public bool IsConverged
    {
        get
        {
            if (Service.Update is { IsGoingOn: true } && !ScalesPreviousVersion) return false;
            IReadOnlyList<TaskRecord> slots = Slots();
            bool isClean = _tasks.Values.All(task => task.Status.State.IsTerminal() || task.DesiredState <= TaskState.Running
                || task.Status.State < TaskState.Assigned || IsDown(task.NodeId));
            return isClean && slots.Count(IsDone) == Wanted && slots.Count(task => IsDone(task) || !task.Status.State.IsTerminal()) == Wanted;
        }
    }

    /// <summary>
    /// Whether convergence is known to last: the job is complete, or each container has passed a health check.
    /// </summary>
    public bool IsProven => IsJob || Slots().All(task => task.Status is { State: TaskState.Running, Message: TaskStatus.Healthy });

    /// <summary>
    /// A task that terminated abnormally and has no replacement, or null if there is none. The managers shut a task
    /// down in the same change that creates its replacement, so a task without one was the last attempt. An update may
    /// still create another.
    /// </summary>
    public TaskRecord? GivenUp => Service.Update is { IsGoingOn: true }
        ? null
        : Slots().FirstOrDefault(task => task.DesiredState == TaskState.Shutdown && task.Status.State.IsTerminal() && !IsDone(task));

    private bool IsOfPresentRun(TaskRecord task) => Service.Job?.Includes(task) != false;

    private bool IsDown(NodeId id) => _nodes.GetValueOrDefault(id) is { Status.State: NodeState.Down };

    /// <summary>A global service's task on a down or paused node stays unchanged until the node is back.</summary>
    private bool IsWaitedFor(TaskRecord task) => !IsGlobal || (_nodes.TryGetValue(task.SlotNode, out NodeRecord? node) && Fits(node));

    private bool IsDoneOn(NodeId node) => _tasks.Values.Any(task => task.SlotNode == node && IsOfPresentRun(task) && IsDone(task));

    private bool Fits(NodeRecord node) => IsEligible(node) && !node.IsObstructed;

    private bool IsEligible(NodeRecord node) => node is { Status.State: NodeState.Ready, Spec.Availability: NodeAvailability.Active }
        && Service.Spec.Placement.Platforms.Suit(node.Description)
        && Service.Spec.Placement.Constraints.All(
            text => ConstraintExpression.TryParse(text, out ConstraintExpression? constraint) && constraint.Matches(node));

    /// <summary>
    /// Whether the task runs the current template, or has exited and the restart policy does not restart it.
    /// </summary>
    private bool IsDone(TaskRecord task)
    {
        if (IsJob) return task.Status.State == TaskState.Complete;
        if (task.Template != Service.Template && !ScalesPreviousVersion) return false;
        if (task.DesiredState == TaskState.Running && task.Status.State == TaskState.Running) return !IsDown(task.NodeId);
        return task.Status.State == TaskState.Complete && Service.Spec.Restart.Condition != RestartCondition.Any;
    }
}

/// <summary>Shows a service's progress while a command waits, either alone or among several services.</summary>
internal interface IProgressDisplay
{
    void Show(ServiceProgress progress);

    /// <summary>Prints permanent lines that the user must see even when progress is turned off.</summary>
    void Say(IReadOnlyList<string> lines);

    /// <summary>Prints the final line about the service.</summary>
    void Finish(string line);
}

/// <summary>
/// Shows progress. A terminal gets a few lines that update in place; other output gets a line for each overall change
/// and each error.
/// </summary>
internal sealed class ProgressDisplay(CliContext context, bool isQuiet) : IProgressDisplay
{
    private const int MaxSlotLines = 20;
    private const int BarLength = 20;

    private readonly TextWriter _writer = isQuiet ? TextWriter.Null : context.Error;
    private readonly TextWriter _cursor = isQuiet ? TextWriter.Null : context.RawError;
    private readonly HashSet<string> _shownErrors = [];
    private int _linesOnScreen;
    private string _lastSummary = "";

    public void Show(ServiceProgress progress)
    {
        string summary = string.Create(
            CultureInfo.InvariantCulture,
            $"overall progress: {progress.Done} out of {progress.Wanted} tasks{progress.Step}");
        IReadOnlyList<TaskRecord> slots = progress.Slots();
        if (context.IsTerminal) Redraw([summary, .. SlotLines(slots, progress.Wanted)]);
        else Append(summary, slots, progress.Wanted);
    }

    public void Say(IReadOnlyList<string> lines)
    {
        foreach (string line in lines) context.Error.WriteLine(line);
        context.Error.Flush();
        _linesOnScreen = 0;
    }

    public void Finish(string line)
    {
        _writer.WriteLine(line);
        _writer.Flush();
        _linesOnScreen = 0;
    }

    private static IEnumerable<string> SlotLines(IReadOnlyList<TaskRecord> slots, int wanted) =>
        wanted > MaxSlotLines ? [] : slots.Where(task => task.Slot <= wanted || !task.SlotNode.IsNone).Select(task => Line(task, wanted));

    private static string Line(TaskRecord task, int wanted)
    {
        string position = task.SlotNode.IsNone
            ? string.Create(CultureInfo.InvariantCulture, $"{task.Slot}/{wanted}: ")
            : $"{HumanText.ShortId(task.SlotNode.ToString())}: ";
        if (task.Status.Error.Length > 0) return position + task.Status.Error.ReplaceLineEndings(" ");
        int done = (int)Math.Min(BarLength, (long)task.Status.State * BarLength / (long)TaskState.Running);
        return $"{position}{task.Status.State.ToString().ToLowerInvariant(),-9} [{new string('=', done)}>{new string(' ', BarLength - done)}]";
    }

    private void Redraw(IReadOnlyList<string> lines)
    {
        if (_linesOnScreen > 0) _cursor.Write($"\e[{_linesOnScreen.ToString(CultureInfo.InvariantCulture)}A");
        foreach (string line in lines) _cursor.Write($"\e[2K{context.Fit(line)}\n");
        if (_linesOnScreen > lines.Count) _cursor.Write("\e[J");
        _linesOnScreen = lines.Count;
        _writer.Flush();
    }

    private void Append(string summary, IReadOnlyList<TaskRecord> slots, int wanted)
    {
        // The waiter reports terminated tasks itself, with their output.
        foreach (TaskRecord task in slots.Where(static task => task.Status.Error.Length > 0 && !task.Status.State.IsTerminal()))
        {
            string line = Line(task, wanted);
            if (_shownErrors.Count < MaxSlotLines && _shownErrors.Add(line)) _writer.WriteLine(line);
        }

        if (summary != _lastSummary) _writer.WriteLine(summary);
        _lastSummary = summary;
        _writer.Flush();
    }
}
