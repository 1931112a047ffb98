namespace Cluster.Control.Volumes;

/// <summary>
/// The local volumes of one node that must stay together, because tasks use them together: all volumes of a slot, and
/// those of every other slot that shares one of them. Groups are derived from claims and tasks, and never stored.
/// </summary>
internal sealed class VolumeGroup(NodeId home)
{
    public NodeId Home => home;

    public SortedSet<string> Names { get; } = new(StringComparer.Ordinal);

    /// <summary>The slots that use the volumes, also those of stopped services.</summary>
    public SortedSet<SlotKey> Slots { get; } = [];

    /// <summary>The tasks that may have a container with the volumes.</summary>
    public List<TaskRecord> Tasks { get; } = [];

    /// <summary>
    /// Returns the groups of a node in the order of their names. Volumes that are being removed have none.
    /// </summary>
    public static IReadOnlyList<VolumeGroup> OfNode(StoreView view, NodeId id)
    {
        SortedDictionary<string, VolumeGroup> groups = new(StringComparer.Ordinal);
        Dictionary<SlotKey, VolumeGroup> ofSlot = [];
        NodeDescription node = view.GetNode(id)?.Description ?? new();
        foreach (VolumeRecord volume in view.VolumesOfNode(id))
            if (volume.Phase != VolumePhase.Removing) Named(volume.Name);
        foreach (VolumeClaim claim in view.VolumeClaimsOfNode(id))
        {
            if (view.FindServiceByName(claim.Key.Service) is { } service && !service.Spec.Mode.IsGlobal()
                && NamesOf(view, service, service.Template, claim.Key.Slot).Contains(claim.Key.Volume))
                Use(new(service.Id, claim.Key.Slot), claim.Key.Volume);
        }

        foreach (TaskRecord task in view.TasksOfNode(id).Where(static task => task.IsLive() && task.SlotNode.IsNone))
        {
            if (view.GetService(task.ServiceId) is not { } service) continue;
            VolumeGroup? group = null;
            foreach (string name in NamesOf(view, service, task.Template, task.Slot))
            {
                // A restored state can have a task on a node that its data has left since.
                bool isClaimedElsewhere =
                    view.GetVolumeClaim(VolumeClaims.KeyOf(service, task.Slot, name)) is { NodeId.IsNone: false } claim && claim.NodeId != id;

                // A volume that the task has yet to create counts only if it must be created for copies.
                if (groups.ContainsKey(name) || (task.IsCurrent() && !isClaimedElsewhere && !IsPassing(view, id, name)
                    && (node.Inventory.Has(name)
                        || PolicyOf(view, service, task.Slot, name).Or(DefaultOf(view)).Copies > 1)))
                    group = Use(WorkQueue.SlotOf(task), name) ?? group;
            }

            group?.Tasks.Add(task);
        }

        return [.. groups.Values.Distinct()];

        VolumeGroup Named(string name)
        {
            if (!groups.TryGetValue(name, out VolumeGroup? group)) groups[name] = group = new(id) { Names = { name } };
            return group;
        }

        VolumeGroup? Use(SlotKey slot, string name)
        {
            if (node.Inventory.IsShare(name) || view.FindVolume(id, name) is { Phase: VolumePhase.Removing })
                return null;
            VolumeGroup group = Named(name);
            if (ofSlot.TryGetValue(slot, out VolumeGroup? other) && other != group)
            {
                group.Names.UnionWith(other.Names);
                group.Slots.UnionWith(other.Slots);
                group.Tasks.AddRange(other.Tasks);
                foreach (string one in other.Names) groups[one] = group;
                foreach (SlotKey one in other.Slots) ofSlot[one] = group;
            }

            group.Slots.Add(slot);
            return ofSlot[slot] = group;
        }
    }

    /// <summary>
    /// Whether a volume of this name on the node belongs to another home: it is arriving, or has yet to be retired.
    /// </summary>
    public static bool IsPassing(StoreView view, NodeId node, string name) => view.Volumes.Any(volume =>
        volume.Name == name && volume.FindHolder(node) is { } holder
        && (holder.RetireAs.Length > 0 || (volume.IsClosed && volume.Move?.Target == node)));

    /// <summary>Returns the group of a volume, which is alone in it if nothing uses it.</summary>
    public static VolumeGroup Of(StoreView view, NodeId home, string name) =>
        OfNode(view, home).FirstOrDefault(group => group.Names.Contains(name)) ?? new(home) { Names = { name } };

    public static IReadOnlyList<string> NamesOf(StoreView view, ServiceRecord service, TemplateId template, int slot) =>
        view.GetTemplate(template) is { Container.Mounts.IsEmpty: false } found
            ? new ServiceVolumes(service, found, slot).All
            : [];

    /// <summary>Returns the records of the volumes that a task's slot has claimed.</summary>
    public static IEnumerable<VolumeRecord> RecordsOf(StoreView view, TaskRecord task) =>
        view.CountOf(Table.Volumes) == 0 || !task.SlotNode.IsNone || view.GetService(task.ServiceId) is not { } service
            ? []
            : NamesOf(view, service, task.Template, task.Slot)
                .Select(name => view.FindVolume(
                    view.GetVolumeClaim(VolumeClaims.KeyOf(service, task.Slot, name))?.NodeId ?? task.NodeId, name))
                .OfType<VolumeRecord>();

    /// <summary>The services of the slots, each once.</summary>
    public IEnumerable<ServiceRecord> Services(StoreView view) =>
        Slots.Select(static slot => slot.ServiceId).Distinct().Select(view.GetService).OfType<ServiceRecord>()
            .Where(static service => !service.Removing);

    /// <summary>Whether a recovered cluster has yet to find the newest data of one of the volumes.</summary>
    public bool IsUnconfirmed(StoreView view) => Names.Any(name => ClaimedVolume.Find(view, home, name) is { IsUnconfirmed: true });

    /// <summary>Returns a volume whose data the home is not known to have, or null.</summary>
    public string? FindMissing(StoreView view) =>
        Names.FirstOrDefault(name => ClaimedVolume.Find(view, home, name) is { } volume && VolumeProblems.Exists(view, volume));

    /// <summary>Returns the existing records of the volumes.</summary>
    public VolumeRecord[] Records(StoreView view) =>
        [.. Names.Select(name => view.FindVolume(home, name)).OfType<VolumeRecord>()];

    /// <summary>Returns a volume's record, or a new one that is not written yet.</summary>
    public VolumeRecord RecordOf(WorkingTransaction transaction, string name)
    {
        if (transaction.FindVolume(home, name) is { } known) return known;
        ClaimedVolume? claimed = ClaimedVolume.Find(transaction, home, name);
        return new()
        {
            Identity = claimed?.Identity ?? default,
            IsUnconfirmed = claimed?.IsUnconfirmed ?? false,
            Id = VolumeRecord.IdOf(home, name, transaction.Incarnation, transaction.NextVersion),
            Name = name,
            NodeId = home,
            NodeName = transaction.GetNode(home)?.Name ?? "",
            Since = transaction.Now,
            Policy = PolicyFor(transaction, name, default, default),
        };
    }

    /// <summary>
    /// Returns the settings that count for a volume. A volume that no service uses any more keeps the settings that
    /// its services had.
    /// </summary>
    public CopyPolicy PolicyFor(StoreView view, string name, CopyPolicy asked, CopyPolicy former)
    {
        if (!Services(view).Any()) return asked.Or(former).Or(CopyPolicy.Default);
        foreach (SlotKey slot in Slots)
            if (view.GetService(slot.ServiceId) is { } service)
                asked = asked.Or(PolicyOf(view, service, slot.Slot, name));
        return asked.Or(DefaultOf(view)).Or(CopyPolicy.Default);
    }

    private static CopyPolicy DefaultOf(StoreView view) => view.Cluster?.Spec.VolumeCopies ?? default;

    private static CopyPolicy PolicyOf(StoreView view, ServiceRecord service, int slot, string name) =>
        (view.GetTemplate(service.Template)?.Container.Mounts ?? [])
        .Where(mount => !mount.VolumeLabels.Items.IsEmpty && ServiceVolumes.NameOf(mount, service, slot) == name)
        .Select(static mount => CopyPolicy.Of(mount.VolumeLabels))
        .Aggregate(default(CopyPolicy), static (sum, one) => one.IsOk ? sum.Or(one.Value) : sum);
}
