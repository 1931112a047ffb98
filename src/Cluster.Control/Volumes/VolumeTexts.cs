using System.Globalization;
using Cluster.Model.Parsing;

namespace Cluster.Control.Volumes;

/// <summary>Tells users what happens to a volume. Each text continues a sentence that begins with its name.</summary>
public static class VolumeTexts
{
    /// <summary>Says what a move or failover is doing, or why it waits. Empty if there is none.</summary>
    /// <param name="target">The last report of the move's target, if it is known.</param>
    public static string Progress(StoreView view, VolumeRecord volume, VolumeStatus? target = null)
    {
        string home = volume.NodeName, to = NameOf(view, volume.Move?.Target ?? volume.WantedNode);
        string bytes = target is { Fetching.IsNone: false, TotalBytes: > 0 } && target.Epoch == volume.Epoch
            ? $", {Size(target.FetchedBytes)} of {Size(target.TotalBytes)}"
            : "";
        string error = volume.Error.Length > 0 ? $": {volume.Error}" : "";
        return volume switch
        {
            { Phase: VolumePhase.Removing } => "is being removed",
            { Move: { } move } when move.Target == volume.NodeId =>
                $"is being prepared for copies on {home}; its tasks restart once",
            { Move.IsFailover: true } => $"fails over from {home} to {to}, which restores the newest copy{bytes}",
            { Phase: VolumePhase.Copying, IsDone: true } =>
                $"moves from {home} to {to}: copied, {FindHold(view, volume) ?? "waits for the move of another replica"}",
            { Phase: VolumePhase.Copying } => $"moves from {home} to {to}: copying while it is in use{bytes}",
            { Phase: VolumePhase.Stopping } => $"moves from {home} to {to}: its tasks stop",
            { Move: not null } => $"moves from {home} to {to}: copying the rest{bytes}",
            { Phase: VolumePhase.Returning } => $"is being restored on {home} after a move that failed{error}",
            { Event.Action: VolumeEvent.Blocked } => volume.Event.Message,
            { Phase: VolumePhase.Asking } => $"fails over from {home}: checking the copies on the other nodes",
            { WantedNode.IsNone: false } => $"is about to move from {home} to {to}",
            { KeepsTasks: true, Event.Action: VolumeEvent.Failed } =>
                $"{volume.Event.Message}; the move will be retried",
            _ => "",
        };
    }

    /// <summary>Tells a task without a node what happens to its volume, and whether that is on its way.</summary>
    internal static (string Text, bool IsUnderWay)? OfWaiting(StoreView view, NodeId home, string name)
    {
        NodeRecord? node = view.GetNode(home);
        if (view.FindVolume(home, name) is not { } volume)
        {
            bool isOld = node is { Status.State: NodeState.Ready, Description.CopiesVolumes: false }
                && view.Nodes.Any(static other => other.Description.CopiesVolumes);
            return isOld ? ($"volume {name} cannot move: {VolumeTargets.TooOld(node!)}", false) : null;
        }

        bool isUp = node is { Status.State: not NodeState.Down };

        // Without the primary, neither a requested move nor a return makes progress.
        bool isFailingOver = !volume.LostAt.IsNone && volume.IsClosed && volume.Phase != VolumePhase.Returning;
        if (Progress(view, volume) is { Length: > 0 } progress && (isUp || isFailingOver))
            return ($"volume {name} {progress}", volume.Move is not null
                || volume.Event is not { Action: VolumeEvent.Blocked });
        if (isUp && volume.Failures > 0) return ($"volume {name} {volume.Event?.Message}", false);
        if (isUp || !volume.HasCopies) return null;
        if (!volume.IsGuarded
            || !volume.Holders.Any(holder => view.GetNode(holder.NodeId) is { Status.State: not NodeState.Down }))
            return ($"volume {name} cannot fail over: no node that is up has a complete copy", false);
        return VolumeGroup.Of(view, home, name)
            .Names.FirstOrDefault(one => view.FindVolume(home, one) is not { IsGuarded: true }) is { } plain
            ? ($"volume {name} cannot fail over: it is used together with volume {plain}, which has no copies", false)
            : ($"volume {name} fails over once {volume.NodeName} is guaranteed to have stopped its tasks, "
                + $"{GoDuration.Format(PrimaryLease.LongestOf(view, volume).FailOverAfter)} after its last contact", true);
    }

    /// <summary>Says which nodes have copies and how old these are. Empty if the volume wants none.</summary>
    public static string Copies(StoreView view, VolumeHealth health)
    {
        VolumeRecord volume = health.Volume;
        if (!volume.HasCopies) return "";
        List<string> parts = [$"written on {volume.NodeName}", .. health.Replicas.Select(Describe)];
        string lack = view.GetNode(volume.NodeId)?.Description.SnapshotLack ?? "";
        if (lack.Length > 0) parts.Add($"{volume.NodeName} cannot take snapshots: {lack}");
        else if (volume.Error.Length > 0) parts.Add($"{volume.NodeName}: {volume.Error}");
        else if (volume.NeedsRestart) parts.Add("copies begin when no container has used the volume for a moment");
        else if (health.Replicas.Count + 1 < volume.Policy.Copies) parts.Add("no other node can store a copy");
        if (health.CurrentCopies < volume.Policy.Copies) parts.Add($"current copies: {health.CurrentCopies}/{volume.Policy.Copies}");
        return $"wants {volume.Policy.Copies} copies, every {GoDuration.Format(volume.Policy.Every)}: {string.Join("; ", parts)}";
    }

    public static string Of(VolumeLoss loss)
    {
        if (loss.IsNothingLost)
        {
            string old = loss.IsKept ? $"; it keeps its old volume in the snapshot {loss.Snapshot}" : "";
            return $"no writes were lost, because {loss.NodeName} completed a final sync when it shut down{old}";
        }

        string kept = loss switch
        {
            { Snapshot: "" } => $"{loss.NodeName} no longer had the volume",
            { IsKept: true } => $"{loss.NodeName} keeps it in the snapshot {loss.Snapshot}",
            _ => $"{loss.NodeName} will keep it in the snapshot {loss.Snapshot} when it is back",
        };
        return string.Create(
            CultureInfo.InvariantCulture,
            $"data written on {loss.NodeName} after {loss.From.ToUtc():yyyy-MM-dd HH:mm:ss} UTC is missing "
                + $"({Span(loss.Until - loss.From)} until its last contact, "
                + $"and up to {Span(default(LeaseTerms).KillAfter)} more if it kept running); {kept}");
    }

    /// <summary>Returns the names of the services that use a volume, sorted.</summary>
    public static IEnumerable<string> ServicesOf(StoreView view, VolumeRecord volume) =>
        view.VolumeClaimsOfNode(volume.NodeId)
        .Where(claim => claim.Key.Volume == volume.Name && view.FindServiceByName(claim.Key.Service) is not null)
        .Select(static claim => claim.Key.Service).Distinct();

    public static string NameOf(StoreView view, NodeId node) => view.GetNode(node)?.Name ?? "a node that was removed";

    private static string? FindHold(StoreView view, VolumeRecord volume) =>
        view.TasksOfNode(volume.NodeId)
            .FirstOrDefault(task => task.Hold.Length > 0 && VolumeGroup.RecordsOf(view, task).Any(own => own.Id == volume.Id)) is { } held
            ? $"but {held.Hold}"
            : null;

    private static string Describe(ReplicaHealth replica)
    {
        string text = replica.Age is { } age ? $"{replica.NodeName} has a copy that is {Span(age)} old" : $"{replica.NodeName} has no copy yet";
        return replica switch
        {
            { State: ReplicaState.Stale } => $"{text} (stale: {replica.Reason})",
            { State: ReplicaState.Syncing, Age: not null } => $"{text} (syncing)",
            _ => text,
        };
    }

    private static string Span(TimeSpan span) =>
        GoDuration.Format(TimeSpan.FromSeconds(Math.Max(0, Math.Ceiling(span.TotalSeconds))));

    private static string Size(long bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e6:0.#} MB");
}
