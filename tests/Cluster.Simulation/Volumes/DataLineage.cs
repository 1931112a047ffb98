using Cluster.Model.Ids;
using Cluster.Model.States;
using Cluster.Simulation.Agents;
using Cluster.Simulation.World;
using Cluster.Store;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// The writes with which each volume must go on, and which of them the cluster can know of. The simulator's README
/// lists the exemptions.
/// </summary>
internal sealed class DataLineage(SimulationWorld world, DataPromises promises)
{
    /// <summary>For each origin, the last write of the copy that is in use.</summary>
    private readonly Dictionary<Content, Content> _latest = [];

    /// <summary>The states that have come back with the image of a disk.</summary>
    private readonly HashSet<Content> _rolledBack = [];

    private readonly HashSet<Content> _destroyed = [];

    /// <summary>The nodes that the last recovered state knew, with the disks that they had then.</summary>
    private readonly List<(NodeId Node, DiskContents Disk)> _witnesses = [];

    /// <summary>The nodes that have been down since the last recovery, so that the cluster did not wait for them.</summary>
    private readonly HashSet<NodeId> _wereDown = [];

    public Content LatestOf(Content origin) => _latest.GetValueOrDefault(origin, origin);

    public bool IsRolledBack(Content content) => _rolledBack.Contains(content);

    public bool WasDestroyed(Content content) => _destroyed.Contains(content);

    /// <summary>A task or a reported failover has chosen this state, so other branches no longer count.</summary>
    public void GoOnWith(Content content) => _latest[content.Origin] = content;

    public void Written(Content content)
    {
        if (LatestOf(content.Origin) == content.Parent)
        {
            GoOnWith(content);
        }
    }

    public void DiskReplaced(DiskContents before, DiskContents after)
    {
        _destroyed.UnionWith(before.SoundContents);
        _rolledBack.UnionWith(after.SoundContents);
        _witnesses.RemoveAll(witness => witness.Disk == before);
    }

    public void Recovered(StoreSnapshot start)
    {
        _witnesses.Clear();
        _wereDown.Clear();
        foreach (AgentNode agent in world.Agents.Where(agent => start.GetNode(agent.Id) is not null))
        {
            AddWitness(agent);
        }
    }

    public void NoteDownNodes(StoreSnapshot state) =>
        _wereDown.UnionWith(
            state.Nodes.Where(static node => node.Status.State == NodeState.Down).Select(static node => node.Id)
        );

    public void AddWitness(AgentNode agent) => _witnesses.Add((agent.Id, agent.Contents));

    /// <summary>Whether these writes are on some disk, or were on one until a fault destroyed it.</summary>
    public bool HasCopyOf(Content content) =>
        world
            .Agents.SelectMany(static agent => agent.Contents.SoundContents)
            .Concat(_destroyed)
            .Any(other => other.Includes(content));

    /// <summary>Returns the newest write that counts and that the volume lacks, or null.</summary>
    public Content? FindLacking(StoredVolume volume)
    {
        Content content = volume.Content;
        Content? required = LatestOf(content.Origin);
        if (content.Includes(required))
        {
            return null;
        }

        while (required is not null && !Counts(required))
        {
            required = required.Parent;
        }

        if (required is null || content.Includes(required))
        {
            return Excuse("the newer data was unknown");
        }

        if (!IsRolledBack(content))
        {
            return required;
        }

        if (volume.Identity == required.WrittenAs)
        {
            return Excuse("a disk was rolled back within a generation");
        }

        bool couldBeKnown =
            promises.IsKnown(required.WrittenAs)
            || _witnesses.Exists(witness => !_wereDown.Contains(witness.Node) && Offers(witness, required));
        return couldBeKnown ? required : Excuse("a disk was rolled back with the cluster");
    }

    private bool Counts(Content content) =>
        promises.IsKnown(content.WrittenAs) || _witnesses.Exists(witness => Offers(witness, content));

    private bool Offers((NodeId Node, DiskContents Disk) witness, Content content) =>
        IsStillMember(witness.Node) && witness.Disk.Offers(content);

    private bool IsStillMember(NodeId node) =>
        world.History.Head.GetNode(node) is not null && world.Agents.Any(agent => agent.Id == node);

    private Content? Excuse(string reason)
    {
        world.Counts.Add($"exempt: {reason}");
        return null;
    }
}
