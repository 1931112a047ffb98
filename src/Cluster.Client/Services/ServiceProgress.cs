using System.Globalization;
using Cluster.Model.Health;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.States;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Client.Services;

/// <summary>
/// Keeps the records that a service's <see cref="Rollout"/> needs, from an initial list and later changes. Pure: no
/// clock, no calls.
/// </summary>
internal sealed class ServiceProgress(ServiceRecord service, IEnumerable<TaskRecord> tasks, IEnumerable<NodeRecord> nodes)
{
    private readonly Dictionary<TaskId, TaskRecord> _tasks = tasks.ToDictionary(task => task.Id);
    private readonly Dictionary<NodeId, NodeRecord> _nodes = nodes.ToDictionary(node => node.Id);
    private Rollout? _rollout;

    public ServiceRecord Service { get; private set; } = service;

    public RolloutGoal Goal { get; init; } = new(service.Revision.Number);

    public IEnumerable<TaskRecord> Tasks => _tasks.Values;

    public Rollout Rollout => _rollout ??= new(Nodes.Judge(Service, Tasks), Nodes, Goal);

    /// <summary>Whether a task that is no longer wanted still runs. Those on nodes that are down may never stop.</summary>
    public bool HasStoppingTasks => Tasks.Any(task => task is { DesiredState: > TaskState.Running, Status.State: >= TaskState.Assigned }
        && !task.Status.State.IsTerminal() && Nodes.IsUp(task.NodeId));

    /// <summary>What is awaited, or the step of a canary or blue-green update, as an addition to a line; otherwise empty.</summary>
    public string Step => Service switch
    {
        { Update.IsPausedOnRequest: true } => $"; paused until 'cluster service update --resume {Service.Spec.Name}'",
        { Gate: { Dependency.Length: > 0 } gate } => $"; the new version waits for {gate.Dependency}",
        { Update.Trial: { } trial } => $"; {trial.Describe(Service.Spec.Update)}",
        _ when Tasks.Where(static task => task.Hold.Length > 0).MinBy(static task => task.Slot) is { } held => $"; {held.Hold}",
        _ when Rollout.Health.LacksPrimary && Rollout.Done == Rollout.Wanted => "; waiting for a primary",
        _ when Rollout.Stage is RolloutStage.AwaitingResponse or RolloutStage.NoResponse => "; waiting for its first response",
        _ => "",
    };

    private ClusterNodes Nodes => ClusterNodes.Of(_nodes);

    /// <summary>Returns each slot's current task, in slot order.</summary>
    public IReadOnlyList<TaskRecord> Slots() => [.. Rollout.Slots.Select(static slot => slot.Current)];

    /// <summary>Ignores changes that are older than the stored state.</summary>
    public void Apply(Api.V1.WatchEvent change)
    {
        _rollout = null;
        if (change is { Task: { } ended, Deleted: true }) _tasks.Remove(TaskId.Parse(ended.Id));
        else if (change is { Node: { } gone, Deleted: true }) MarkDown(NodeId.Parse(gone.Id));
        else if (change is { Service: not null, Deleted: true }) Service = Service with { Removing = true };
        else if (change.Task?.ToModel() is { } task && IsNews(task)) _tasks[task.Id] = task;
        else if (change.Node?.ToModel() is { } node) _nodes[node.Id] = node;
        else if (change.Service?.ToModel() is { } changed && changed.Meta.Version > Service.Meta.Version) Service = changed;
    }

    /// <summary>The tasks of a removed node will never report again.</summary>
    private void MarkDown(NodeId id)
    {
        if (_nodes.TryGetValue(id, out NodeRecord? node)) _nodes[id] = node with { Status = node.Status with { State = NodeState.Down } };
    }

    private bool IsNews(TaskRecord task) => !_tasks.TryGetValue(task.Id, out TaskRecord? held) || task.Meta.Version > held.Meta.Version;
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
            $"overall progress: {progress.Rollout.Done} out of {progress.Rollout.Wanted} tasks{progress.Step}");
        IReadOnlyList<TaskRecord> slots = progress.Slots();
        if (context.IsTerminal) Redraw([summary, .. SlotLines(slots, progress.Rollout.Wanted)]);
        else Append(summary, slots, progress.Rollout.Wanted);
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
