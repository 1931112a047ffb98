namespace Cluster.Control.Volumes;

/// <summary>Tells tasks which data they must find, and notices when that changes before they have started.</summary>
internal static class VolumeExpectations
{
    /// <summary>Returns the data that a task with these volumes must find on the node.</summary>
    public static ValueList<ExpectedVolume> Of(StoreView view, NodeId node, IReadOnlyList<string> volumes)
    {
        if (volumes.Count == 0 || !ClaimedVolume.AreIdentified(view))
        {
            return [];
        }

        // An older agent checks nothing, and the managers could not tell what it waits for.
        bool identifiesVolumes = view.GetNode(node) is { Description.IdentifiesVolumes: true };
        return volumes
            .Select(name => ClaimedVolume.Find(view, node, name))
            .OfType<ClaimedVolume>()
            .Where(volume => !volume.IsNew && (identifiesVolumes || !volume.Identity.IsNone))
            .Select(static volume => new ExpectedVolume(volume.Name, volume.Identity)
            {
                PendingGeneration = volume.PendingGeneration,
            })
            .ToValueList();
    }

    /// <summary>Whether a task has yet to start on its node, and the scheduler would no longer assign it like this.</summary>
    public static bool AreOutdated(StoreView view, TaskRecord task)
    {
        bool hasYetToStart = task.IsCurrent() && task.Status.State < TaskState.Starting && !task.IsPrePull();
        if (!hasYetToStart || view.GetService(task.ServiceId) is not { Removing: false } service)
        {
            return false;
        }

        foreach (string name in VolumeGroup.NamesOf(view, service, task.Template, task.Slot))
        {
            VolumeClaim? claim = view.GetVolumeClaim(VolumeClaims.KeyOf(service, task.Slot, name));
            if (task.SlotNode.IsNone && claim is { NodeId.IsNone: false } && claim.NodeId != task.NodeId)
            {
                return true;
            }

            if (view.GetNode(task.NodeId) is { } node && VolumeProblems.Block(view, node, name))
            {
                return true;
            }

            ClaimedVolume? volume = ClaimedVolume.Find(view, task.NodeId, name);
            ExpectedVolume? expected = task.Volumes.FirstOrDefault(one => one.Name == name);
            if (expected is not null && (volume is null || !volume.Identity.Satisfies(expected.Identity)))
            {
                return true;
            }
        }

        return false;
    }
}
