using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Backups.Scheduling;
using Cluster.Control.Api;
using Cluster.Control.Clones;
using Cluster.Control.NodeFailures;
using Cluster.Control.Volumes;
using Cluster.Manager.StackOperations;
using Cluster.Model.Backups;
using Cluster.Model.Clones;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Store.Snapshots;
using Cluster.Testing.Control;
using Cluster.UnitTests.Clones;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Volumes.Inventory;

/// <summary>
/// Runs commands on the stack <c>prod</c> of a <see cref="DataScene"/>. The product's own plans decide what is copied where.
/// Each method returns what its command says before it acts.
/// </summary>
internal sealed class DataOperations(DataScene scene)
{
    private ControlScene Control => scene.Control;

    public IReadOnlyList<string> Fail(NodeId node)
    {
        LeaderView leader = LeaderView.Capture(Control.State, Control.Now, [new(1, true, true)], new());
        FailureForecast forecast = FailureForecaster.Without(
            leader,
            [Control.State.GetNode(node)!],
            CancellationToken.None
        );
        Control.SetState(node, NodeState.Down);
        scene.Settle();
        return [.. forecast.Services.SelectMany(service => service.Notes)];
    }

    public IReadOnlyList<string> Clone()
    {
        ClonePlan plan = Control.Do(tx => CloneCommands.Create(tx, CloneScene.Plain, Control.Ids));
        foreach (StackVolume volume in FindVolumes().Volumes)
        {
            NodeId node = NodeId.Parse(volume.Node.NodeId);
            scene.Put(node, new CloneNames(plan.Stack).Of(volume.Name), scene.Disks[(node, volume.Name)]);
        }

        Control.Do(tx => CloneCommands.Start(tx, plan.Stack.Id, CloneScene.Plain.Content, Control.Ids));
        scene.Settle();
        return plan.Notes;
    }

    /// <summary>Takes a snapshot, lets a release overwrite all data, and goes back.</summary>
    public IReadOnlyList<string> RollBack()
    {
        StackVolumes found = FindVolumes();
        Dictionary<(NodeId, string), string> snapshot = found
            .Volumes.Select(volume => (NodeId.Parse(volume.Node.NodeId), volume.Name))
            .ToDictionary(key => key, key => scene.Disks[key]);
        foreach ((NodeId, string) key in scene.Disks.Keys.ToArray())
        {
            scene.Disks[key] = snapshot.GetValueOrDefault(key, "migrated");
        }

        return found.Skipped;
    }

    /// <summary>Backs up, loses all machines, and restores on new ones.</summary>
    public IReadOnlyList<string> Restore(BackupScope scope, params string[] machines)
    {
        SavedState state = Save();
        SavedVolume[] saved = Select(state, scope);
        NodeId[] old = [.. Control.State.Nodes.Select(node => node.Id)];
        ClusterRecord cluster = Control.State.Cluster!;
        Control.Change(tx =>
            tx.Put(cluster with { Root = new([1], [1]), Spec = cluster.Spec with { Restore = new("backup") } })
        );
        foreach (NodeId node in old)
        {
            Control.SetState(node, NodeState.Down);
            Control.Do(tx => NodeCommands.Remove(tx, node, force: true));
        }

        Array.ForEach(machines, name => scene.AddNode(name));
        RestorePlan plan = new(state, saved, [.. Control.State.Nodes], new("backup"), [.. Control.State.Services]);
        foreach (
            ServiceRecord service in plan.Services.Where(one => one.Spec != Control.State.GetService(one.Id)!.Spec)
        )
        {
            Control.Update(service.Id, _ => service.Spec);
        }

        foreach (VolumePlacement placement in plan.Volumes)
        {
            Deliver(state, plan, placement);
        }

        ChangeRestore(new("backup") { HasData = true, Successors = plan.ListSuccessors() });
        foreach (
            (NodeId, string) seed in scene
                .Disks.Keys.Where(key => key.Place.StartsWith("restored-", StringComparison.Ordinal))
                .ToArray()
        )
        {
            scene.Disks.Remove(seed);
        }

        ChangeRestore(null);
        return [.. state.FindOmissions(saved).Select(one => one.ToString()), .. plan.Notes];
    }

    public SavedState Save()
    {
        using MemoryStream content = new();
        StateWriter.Write(Control.State, content, CancellationToken.None);
        return new SavedState(content.ToArray(), "test");
    }

    public SavedVolume[] Select(SavedState state, BackupScope scope) =>
        [
            .. new VolumeSelection(state, scope, ListNodes())
                .Select([])
                .Select(one => one.Volume with { Snapshot = $"{one.Volume.Host} {one.Volume.Node}" }),
        ];

    private void Deliver(SavedState state, RestorePlan plan, VolumePlacement placement)
    {
        SavedVolume volume = placement.Volume;
        NodeId from = NodeId.Parse(volume.NodeId);
        NodeId to = Control.State.FindNodeByName(placement.Node)!.Id;
        HeldVolume? held = state.Nodes.Single(node => node.Id == from).Description.Inventory.Live(placement.Name);
        scene.Put(to, placement.Name, scene.Disks[(from, volume.Name)], held?.Identity ?? default);
        Control.Settle();
        if (plan.IsClaimed(volume) && Control.State.VolumeClaimsOf(from, volume.Name).Any())
        {
            Control.Do(tx => VolumeAdoption.Adopt(tx, volume.Name, to, volume.NodeId));
        }
    }

    private void ChangeRestore(PendingRestore? restore)
    {
        Control.Do(tx =>
            ClusterCommands.Update(tx, tx.Cluster!.Meta.Version, tx.Cluster.Spec with { Restore = restore }, [])
        );
        scene.Settle();
    }

    private StackVolumes FindVolumes() => StackVolumes.Of(Control.State, ListNodes(), "prod");

    private V1.NodeVolumes[] ListNodes() =>
        [
            .. Control.State.Nodes.Select(node => new V1.NodeVolumes
            {
                NodeId = node.Id.ToString(),
                NodeName = node.Name,
                Volumes = { node.Description.Inventory.Names.Select(name => new V1.Volume { Name = name }) },
            }),
        ];
}
