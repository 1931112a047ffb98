using System.Globalization;
using Cluster.Model.Scaling;

namespace Cluster.Control.Scaling;

/// <summary>A service's load, measured in tasks: 2.5 is the load of two and a half tasks at their target.</summary>
/// <param name="Figures">One for each target.</param>
/// <param name="Missing">Says which figures are missing, so that the load may be higher. Null if none are.</param>
internal sealed record Demand(IReadOnlyList<Demand.Figure> Figures, string? Missing, long Waiting, ClusterTime LastUsed)
{
    private const int NamedNodes = 3;

    /// <summary>The figure that needs the most tasks decides.</summary>
    public Figure? Highest => Figures.MaxBy(static figure => figure.Tasks);

    public double Tasks => Highest?.Tasks ?? 0;

    public static Demand Of(StoreView view, ServiceRecord service, ServiceLoad? reported, ClusterTime now)
    {
        ScalingTargets targets = service.Spec.Scaling!.Targets;
        ServiceLoad load = reported ?? new();
        List<Figure> figures = [];
        string? missing = targets.NeedsUsage ? AddUsage(view, service, load, now, figures) : null;
        if (targets.Requests > 0)
        {
            double rate = load.Rate(now);
            figures.Add(new(rate / targets.Requests, string.Create(
                CultureInfo.InvariantCulture,
                $"{rate:0.#} requests per second, with a target of {targets.Requests} for each task")));

            // Requests that no task takes are not counted.
            if (service.Spec.Replicas > 0 && !Running(view, service).Any(static task => task.Status.IsReady))
                missing ??= "no task is healthy";
        }

        if (targets.Requests > 0 || ScalingPolicy.Wakes(service.Spec)) missing ??= SilentProxies(view, load, now);
        return new(figures, missing, load.Waiting(now), load.LastUsed);
    }

    /// <summary>Adds the figures for processor and memory, and returns what is missing of them.</summary>
    private static string? AddUsage(
        StoreView view, ServiceRecord service, ServiceLoad load, ClusterTime now, List<Figure> figures)
    {
        TaskRecord[] running = [.. Running(view, service)];
        Resources[] known = [.. running.Select(task => load.UsageOf(task.Id, now)).OfType<Resources>()];
        (ScalingTargets targets, Resources whole) =
            (service.Spec.Scaling!.Targets, ScalingTargets.BaseOf(service.Spec.Resources));
        if (known.Length > 0 && targets.CpuPercent > 0)
        {
            Add("cpu", known.Average(static one => (double)one.NanoCpus) / whole.NanoCpus, targets.CpuPercent,
                known.Length);
        }

        // The additional tasks of an update share the work, but each brings its own memory.
        if (known.Length > 0 && targets.MemoryPercent > 0)
        {
            Add("memory", known.Average(static one => (double)one.MemoryBytes) / whole.MemoryBytes,
                targets.MemoryPercent, Math.Min(known.Length, service.Spec.Replicas));
        }

        return running.Length == 0 ? "no task is running"
            : known.Length < running.Length
                ? $"{running.Length - known.Length} of {running.Length} tasks have no metrics"
            : null;

        void Add(string name, double share, int target, int tasks) => figures.Add(new(
            share * 100 / target * tasks,
            $"{name} at {share * 100:0}% in {tasks} {(tasks == 1 ? "task" : "tasks")}, with a target of {target}%"));
    }

    private static IEnumerable<TaskRecord> Running(StoreView view, ServiceRecord service) =>
        view.TasksOfService(service.Id)
            .Where(static task => task.IsCurrent() && task.Status.State == TaskState.Running);

    private static string? SilentProxies(StoreView view, ServiceLoad load, ClusterTime now)
    {
        string[] silent = [.. view.Nodes
            .Where(node => node.Status.State == NodeState.Ready && !load.IsCountedBy(node.Id, now))
            .Select(static node => node.Spec.Name)];
        return silent.Length == 0
            ? null
            : $"the requests on {string.Join(", ", silent.Take(NamedNodes))}"
                + $"{(silent.Length > NamedNodes ? $" and {silent.Length - NamedNodes} more" : "")} are not counted";
    }

    internal sealed record Figure(double Tasks, string Text);
}

/// <summary>The demand that one leader has seen for a service, without gaps.</summary>
internal sealed class DemandHistory
{
    /// <summary>Only samples that are higher than all later ones, oldest first.</summary>
    private readonly List<(ClusterTime At, double Tasks)> _highs = [];
    private ClusterTime _last;

    /// <summary>The time since which no figure was missing.</summary>
    public ClusterTime CompleteSince { get; private set; }

    /// <summary>The highest demand since the replica count last rose.</summary>
    public double Peak { get; set; }

    /// <param name="kept">The longest time that <see cref="HighestSince"/> will look back.</param>
    public void Add(Demand demand, ClusterTime now, TimeSpan kept)
    {
        if (demand.Missing is not null || now - _last >= ServiceLoad.Window) Restart(now);
        (_last, Peak) = (now, Math.Max(Peak, demand.Tasks));
        _highs.RemoveAll(high => high.Tasks <= demand.Tasks || now - high.At > kept);
        _highs.Add((now, demand.Tasks));
    }

    public void Restart(ClusterTime now)
    {
        _highs.Clear();
        CompleteSince = now;
    }

    public double HighestSince(ClusterTime since) => _highs.Find(high => high.At >= since).Tasks;
}
