using Cluster.Control.Orchestrator;
using Cluster.Control.Volumes;

namespace Cluster.Control.NodeFailures;

/// <summary>Compares the tasks of each service before and after a <see cref="Rehearsal"/>.</summary>
internal sealed class ServiceOutcomes(
    StoreView before,
    StoreView after,
    bool hasQuorum,
    ImageSupply images,
    IReadOnlyList<VolumeForecast> volumes,
    MemoryOutcomes memory
)
{
    private const int MaxSentences = 5;
    private const string NoQuorum = "without quorum, no task is started or rescheduled";

    public IEnumerable<ServiceForecast> Find() =>
        before
            .LastingServices()
            .Select(Compare)
            .OfType<ServiceForecast>()
            .Select(one => one with { IsOfClone = before.IsOfClone(one.Service) });

    /// <summary>Returns null if the service is not affected.</summary>
    private ServiceForecast? Compare(ServiceRecord service)
    {
        TaskRecord[] placed = before.PlacedTasks(service);
        if (placed.Length == 0)
        {
            string? obstacle = service.StartsOnDemand() ? FindStartObstacle(service) : null;
            return obstacle is null ? null : new(service, ServiceEffect.Stops, 0, 0) { Reasons = [obstacle] };
        }

        TaskRecord[] lost = [.. placed.Where(task => IsLost(task) || IsPreempted(task))];
        if (lost.Length == 0)
        {
            return null;
        }

        HashSet<int> slotsBefore = [.. placed.Where(ForecastQueries.IsRunning).Select(static task => task.Slot)];
        TaskRecord[] running = [.. after.PlacedTasks(service).Where(task => Runs(task, slotsBefore))];
        HashSet<int> slotsAfter = [.. running.Select(static task => task.Slot)];
        ILookup<bool, TaskRecord> byIsNew = running.ToLookup(task => before.GetTask(task.Id)?.IsRunning() != true);
        TaskRecord[] started = [.. byIsNew[true]];
        TaskRecord[] kept = [.. byIsNew[false]];
        IEnumerable<TaskRecord> unreplaced = lost.Where(task => !slotsAfter.Contains(task.Slot));

        return new(
            service,
            EffectOf(slotsBefore.Count, kept.Length, slotsAfter.Count),
            slotsBefore.Count,
            slotsAfter.Count
        )
        {
            Targets = [.. started.Select(task => after.GetNode(task.NodeId)!.Name).Order(StringComparer.Ordinal)],
            Reasons = [.. unreplaced.Select(task => Explain(service, task)).Distinct().Take(MaxSentences)],
            Notes = Shorten([.. NotesOf(service, started, kept).Concat(memory.NotesOf(service.Id)).Distinct()]),
        };
    }

    private static ValueList<string> Shorten(string[] notes) =>
        notes.Length <= MaxSentences
            ? [.. notes]
            : [.. notes[..MaxSentences], $"and {notes.Length - MaxSentences} more notes"];

    private static ServiceEffect EffectOf(int before, int kept, int after)
    {
        if (after == 0)
        {
            return ServiceEffect.Stops;
        }

        if (after < before)
        {
            return ServiceEffect.Degraded;
        }

        return kept == 0 ? ServiceEffect.Interrupted : ServiceEffect.Moves;
    }

    private bool IsLost(TaskRecord task) => !after.IsUp(task.NodeId) || IsFenced(task);

    private bool IsPreempted(TaskRecord task) => hasQuorum && after.GetTask(task.Id) is null or { WasPreempted: true };

    private bool IsFenced(TaskRecord task) =>
        !hasQuorum
        && VolumeGroup
            .NamesOf(before, before.GetService(task.ServiceId)!, task.Template, task.Slot)
            .Any(name =>
                before.FindVolume(task.NodeId, name) is { } volume && WitnessRules.IsFencedWithoutQuorum(after, volume)
            );

    private bool Runs(TaskRecord task, HashSet<int> slotsBefore)
    {
        if (before.GetTask(task.Id) is null && memory.FindLack(task) is not null)
        {
            return false;
        }

        // A second attempt, on a node that has the image, waits for its restart delay. A rehearsal does not.
        bool isDelayed = task.Status.State == TaskState.Ready && before.GetTask(task.Id) is null;
        return isDelayed ? slotsBefore.Contains(task.Slot) : task.IsRunning() && !IsFenced(task);
    }

    private string? FindStartObstacle(ServiceRecord service)
    {
        if (!hasQuorum)
        {
            return NoQuorum;
        }

        if (volumes.FirstOrDefault(one => one.IsUnusable && one.Services.Contains(service.Id)) is { } volume)
        {
            return $"it is idle, and cannot start without volume {volume.Name}";
        }

        bool losesLastNode = !after.EligibleNodes(service).Any() && before.EligibleNodes(service).Any();
        return losesLastNode ? "it is idle, and no remaining node meets its constraints" : null;
    }

    /// <summary>Says why nothing runs in the slot of a lost task.</summary>
    private string Explain(ServiceRecord service, TaskRecord lost)
    {
        if (memory.FindLack(lost) is { } lack)
        {
            return lack;
        }

        if (after.IsUp(lost.NodeId) && hasQuorum)
        {
            return $"it is {Model.Objects.TaskStatus.Preempted}, and no other node has room";
        }

        if (after.IsUp(lost.NodeId))
        {
            return "without quorum, its replicated volume is fenced";
        }

        if (!lost.SlotNode.IsNone)
        {
            return "the task of a global service does not move";
        }

        if (!hasQuorum)
        {
            return NoQuorum;
        }

        if (!RestartPolicyRules.WantsSuccessor(service, lost))
        {
            return "its restart condition is none";
        }

        TaskRecord? last = after.TasksOfSlot(service.Id, lost.Slot).MaxBy(static task => task.Meta.CreatedVersion);
        if (last is not { Status.Error: { Length: > 0 } error })
        {
            return "its task has not started, even with the node";
        }

        // The scheduler's advice follows the cause. It includes giving up the data, which nobody should do in advance.
        int end = error.IndexOf("); ", StringComparison.Ordinal);
        return end < 0 ? error : error[..(end + 1)];
    }

    private IEnumerable<string> NotesOf(ServiceRecord service, TaskRecord[] started, TaskRecord[] kept)
    {
        if (service.Update is { IsGoingOn: true })
        {
            yield return "an update is in progress, and may change the result";
        }

        if (started.Length > 0 && service.Spec.Mode.IsJob())
        {
            yield return "the job's task starts again from the beginning";
        }

        foreach (string image in started.SelectMany(task => images.FindPulls(after, task, kept)).Distinct())
        {
            yield return $"may need the registry of image {image}";
        }

        foreach (
            DataPlace place in before
                .DataOf(service)
                .Places.Where(place => place.NodeId.IsNone || !after.IsUp(place.NodeId))
        )
        {
            if (NoteOf(service, place, moves: started.Length > 0) is { } note)
            {
                yield return note;
            }
        }

        // These hold no data, but a task fails without them.
        foreach (Mount mount in service.Spec.Container.Mounts.Where(mount => started.Length > 0 && IsProvided(mount)))
        {
            yield return $"the new node needs the path of bind mount {mount.Source}";
        }
    }

    private static bool IsProvided(Mount mount) =>
        mount is { Type: MountType.Bind, Data: not DataUse.Scratch } && !mount.IsDataPath();

    private string? NoteOf(ServiceRecord service, DataPlace place, bool moves) =>
        place.Kind switch
        {
            PlaceKind.Path when moves =>
                $"the files of bind mount {place.Name} stay behind, and the new node needs that path",
            PlaceKind.Path => $"the files of bind mount {place.Name} stay behind",
            PlaceKind.Csi when moves => $"needs the CSI driver to attach cluster volume {place.Name}",
            PlaceKind.Csi or PlaceKind.Share => null,
            PlaceKind.Layer => "the large files outside its mounts stay behind",
            PlaceKind.Volume
                when before
                    .VolumeClaimsOf(place.NodeId, place.Name)
                    .Any(claim => claim.Key.Service == service.Spec.Name) => null,
            _ => $"the data of the volume at {place.Users[0].Target} stays behind",
        };
}
