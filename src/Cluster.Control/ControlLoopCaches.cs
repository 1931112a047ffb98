using System.Globalization;
using System.Text;
using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;

namespace Cluster.Control;

/// <summary>
/// Caches data that the control loops would otherwise recompute repeatedly. Each cache is a function of the records
/// alone: applying every change in order gives the same result as reading all records at the end.
/// </summary>
internal sealed class ControlLoopCaches
{
    public NodeSet Load { get; } = new();

    public DelayedStarts Delayed { get; } = new();

    public DownNodes Down { get; } = new();

    /// <summary>The services whose last update is not finished.</summary>
    public SortedSet<ServiceId> Updated { get; } = [];

    /// <summary>The global services, which have one slot per node.</summary>
    public SortedSet<ServiceId> Global { get; } = [];

    public SortedSet<ServiceId> Jobs { get; } = [];

    public ScheduledJobs Scheduled { get; } = new();

    /// <summary>The services that depend on others, or did before their last change.</summary>
    public SortedSet<ServiceId> Dependent { get; } = [];

    public void Apply(Change change)
    {
        switch (change.Table)
        {
            case Table.Tasks:
                Load.Apply((TaskRecord?)change.Before, (TaskRecord?)change.After);
                Delayed.Apply((TaskRecord?)change.Before, (TaskRecord?)change.After);
                break;
            case Table.Nodes:
                Load.Apply((NodeRecord?)change.Before, (NodeRecord?)change.After);
                Down.Apply((NodeRecord?)change.Before, (NodeRecord?)change.After);
                break;
            case Table.Services:
                ServiceId id = ((ServiceRecord)change.Row).Id;
                ServiceRecord? service = (ServiceRecord?)change.After;
                Load.Apply((ServiceRecord?)change.Before, service);
                Set(Updated, id, service is { Update: { IsOpen: true } });
                Set(Global, id, service?.Spec.Mode.IsGlobal() == true);
                Set(Jobs, id, service?.Spec.Mode.IsJob() == true);
                Set(Dependent, id, service is { Spec.DependsOn.IsEmpty: false } or { PreviousSpec.DependsOn.IsEmpty: false });
                Scheduled.Apply((ServiceRecord?)change.Before, service);
                break;
            case Table.Templates:
                Load.Apply((TaskTemplate?)change.Before, (TaskTemplate?)change.After);
                break;
        }
    }

    public void Clear()
    {
        Load.Clear();
        Delayed.Clear();
        Down.Clear();
        Updated.Clear();
        Global.Clear();
        Jobs.Clear();
        Dependent.Clear();
        Scheduled.Clear();
    }

    public string Fingerprint()
    {
        StringBuilder text = new();
        Load.AppendTo(text);
        Delayed.AppendTo(text);
        Down.AppendTo(text);
        foreach (ServiceId id in Updated) text.Append(CultureInfo.InvariantCulture, $"updated {id}\n");
        foreach (ServiceId id in Global) text.Append(CultureInfo.InvariantCulture, $"global {id}\n");
        foreach (ServiceId id in Jobs) text.Append(CultureInfo.InvariantCulture, $"job {id}\n");
        foreach (ServiceId id in Dependent) text.Append(CultureInfo.InvariantCulture, $"dependent {id}\n");
        Scheduled.AppendTo(text);
        return text.ToString();
    }

    private static void Set(SortedSet<ServiceId> services, ServiceId id, bool isIn)
    {
        if (isIn) services.Add(id);
        else services.Remove(id);
    }
}
