using Cluster.Model.Backups;
using Cluster.Model.Problems;

namespace Cluster.Control.Problems;

/// <summary>
/// Decides the cluster's problems for one leadership. It reads only committed states, so its owner may run it beside
/// the event loop. The owner passes it every committed change, runs a pass every few seconds, and submits the pass's
/// <see cref="ProblemPass.Writes"/>. A write that is lost is made again by the next pass.
/// </summary>
/// <param name="start">The committed state at the start of the leadership.</param>
public sealed class ProblemLoop(StoreView start)
{
    private const int MaxNamedNodes = 5;

    private readonly ProblemLedger _ledger = new(start.Problems);
    private readonly Dictionary<ServiceId, ServiceFacts> _facts = [];

    public ProblemSignals Signals { get; } = new();

    /// <summary>Costs the same for each change, however large the cluster is.</summary>
    public void Committed(IReadOnlyList<Change> changes)
    {
        foreach (Change change in changes)
        {
            switch (change.Row)
            {
                case TaskRecord task:
                    _facts.Remove(task.ServiceId);
                    break;
                case ServiceRecord service:
                    _facts.Remove(service.Id);
                    break;
                case NodeRecord when IsUp(change.Before) != IsUp(change.After):
                    ForgetTasks();
                    break;
            }
        }
    }

    /// <summary>Makes the next pass read all tasks. For an owner that has missed changes.</summary>
    public void ForgetTasks() => _facts.Clear();

    /// <param name="view">The state after the last change that was passed to <see cref="Committed"/>.</param>
    /// <param name="now">The cluster time.</param>
    /// <param name="wallClock">The time that schedules follow.</param>
    public ProblemPass Run(StoreView view, ClusterTime now, ClusterTime wallClock)
    {
        int tasksRead = 0;
        List<ServiceFacts> services = [];

        // The user of a one-off task or a temporary job is waiting for it, and sees its errors.
        foreach (
            ServiceRecord service in view.Services.Where(static one =>
                !one.Removing && !BackupLabels.IsTemporary(one.Spec)
            )
        )
        {
            if (!_facts.TryGetValue(service.Id, out ServiceFacts? facts))
            {
                _facts[service.Id] = facts = new(view, service);
                tasksRead += facts.TaskCount;
            }

            services.Add(facts);
        }

        Situation situation = new(view, _ledger.Problems)
        {
            Signals = Signals,
            Now = now,
            WallClock = wallClock,
            Services = services,
        };
        IEnumerable<Symptom> symptoms = FindSymptoms(situation)
            .OfType<Symptom>()
            .Where(symptom => !Clones.CloneProblems.IsOfClone(view, symptom.Problem));
        _ledger.Update(symptoms, subject => Exists(view, subject), now);
        NodeRecord[] unheard =
        [
            .. view.Nodes.Where(IsUnheard).OrderBy(static node => node.Name, StringComparer.Ordinal),
        ];
        return new()
        {
            Problems = [.. _ledger.Problems.Values],
            Writes = ProblemWrites.Between(view, _ledger.Problems, now),
            Unknowns = [.. DescribeUnknowns(unheard)],
            HasUnaskedNodes = unheard.Any(node => Signals.Of(node.Id) is null),
            Managers = Signals.Managers,
            Paths = Signals.Paths,
            TasksRead = tasksRead,
        };
    }

    private static bool IsUp(object? row) => row is NodeRecord { Status.State: not NodeState.Down };

    /// <summary>A rule may name the problems of the rules before it as causes.</summary>
    private IEnumerable<Symptom?> FindSymptoms(Situation situation)
    {
        IEnumerable<Symptom?> OfServices(Func<Situation, ServiceFacts, Symptom?> rule) =>
            situation.Services.Select(facts => rule(situation, facts));

        return
        [
            .. NodeRules.Find(situation),
            .. PathRules.Find(situation),
            QuorumRules.Find(situation),
            .. CertificateRules.Find(situation, _ledger.Problems.Values),
            .. VolumeRules.Find(situation),
            .. OfServices(JobRules.FindFailure),
            .. OfServices(DeployRules.FindFailure),
            .. OfServices(CrashRules.FindOutOfMemory),
            .. OfServices(CrashRules.FindEviction),
            .. OfServices(CrashRules.FindCrashLoop),
            .. OfServices(ReplicaRules.Find),
            .. OfServices(PlacementRules.Find),
            .. MemberRules.Find(situation),
            .. OfServices(JobRules.FindOverdue),
            BackupRules.FindOmissions(situation),
            .. BackupRules.FindUnrestorableStacks(situation).DistinctBy(static symptom => symptom.Problem.Id),
            .. OfServices(AddressRules.Find),
            .. OfServices(RequestRules.Find),
            .. OfServices(RequestRules.FindFailingTask),
            .. DeployRules.FindOperations(situation),
            .. DeployRules.FindGitFailures(situation),
            .. ImportRules.Find(situation),
        ];
    }

    private bool Exists(StoreView view, ProblemSubject subject) =>
        subject.Kind switch
        {
            ProblemSubject.Node => view.GetNode(NodeId.Parse(subject.Id)) is not null,
            ProblemSubject.Service => view.GetService(ServiceId.Parse(subject.Id)) is { Removing: false },
            ProblemSubject.Stack => view.GetStack(StackId.Parse(subject.Id)) is { Removing: false },
            ProblemSubject.Volume => view.GetVolume(VolumeId.Parse(subject.Id)) is { Phase: not VolumePhase.Removing },
            ProblemSubject.Route => Signals.Sites?.Any(site => site.Host == subject.Id) != false,
            _ => true,
        };

    /// <summary>A node that is down is a problem instead.</summary>
    private bool IsUnheard(NodeRecord node) => IsUp(node) && Signals.Of(node.Id) is not { IsCurrent: true };

    private IEnumerable<string> DescribeUnknowns(NodeRecord[] unheard)
    {
        if (Signals.Managers is null || Signals.Sites is null)
        {
            yield return "the leader has not checked the managers and the certificates yet";
        }

        if (unheard.Length > 0)
        {
            string names = string.Join(", ", unheard.Take(MaxNamedNodes).Select(static node => node.Name));
            string others = unheard.Length > MaxNamedNodes ? $" and {unheard.Length - MaxNamedNodes} more" : "";
            yield return $"the leader has no recent metrics of {names}{others}, so disks and requests there are not checked";
        }
    }
}
