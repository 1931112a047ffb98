using Grpc.Core;

namespace Cluster.UnitTests.Csi;

/// <summary>
/// A storage system in memory. Its steps are repeatable, as the CSI specification asks, and it notes each step that
/// the specification forbids at that point. Volumes and snapshots have their names as ids.
/// </summary>
internal sealed class FakeStorage
{
    public bool NeedsAttach { get; init; } = true;

    public SortedDictionary<string, Disk> Disks { get; } = new(StringComparer.Ordinal);

    /// <summary>The volume of each snapshot.</summary>
    public SortedDictionary<string, string> Snapshots { get; } = new(StringComparer.Ordinal);

    public List<string> Breaches { get; } = [];

    public void Create(string name, long bytes, bool isSingleNode, string snapshot)
    {
        if (Disks.TryGetValue(name, out Disk? present)) Check(present.Bytes == bytes, $"{name} is created again with another size");
        else Check(snapshot.Length == 0 || Snapshots.ContainsKey(snapshot), $"{name} is created from a deleted snapshot");
        Disks.TryAdd(name, new Disk(isSingleNode, snapshot) { Bytes = bytes });
    }

    public void Delete(string id)
    {
        if (!Disks.Remove(id, out Disk? disk)) return;
        Check(disk.Nodes.Count == 0, $"{id} is deleted while a node has it");
        Check(!Snapshots.ContainsValue(id), $"{id} is deleted before its snapshots");
    }

    public void Attach(string id, string node) => Advance(id, node, Step.None, Step.Attached);

    public void Stage(string id, string node) => Advance(id, node, NeedsAttach ? Step.Attached : Step.None, Step.Staged);

    public void Publish(string id, string node) => Advance(id, node, Step.Staged, Step.Published);

    public void Unpublish(string id, string node) => Retreat(id, node, Step.Published, Step.Staged);

    public void Unstage(string id, string node) => Retreat(id, node, Step.Staged, NeedsAttach ? Step.Attached : Step.None);

    public void Detach(string id, string node) => Retreat(id, node, Step.Attached, Step.None);

    /// <summary>A node that loses its power loses its mounts. The storage system keeps its attachments.</summary>
    public void Reboot(string node)
    {
        foreach (string id in Disks.Keys)
        {
            Unpublish(id, node);
            Unstage(id, node);
        }
    }

    public Disk Get(string id) => Disks.GetValueOrDefault(id) ?? throw new RpcException(new(StatusCode.NotFound, $"no volume {id}"));

    public Step StepOf(string id, string node) => Get(id).Nodes.GetValueOrDefault(node);

    private void Advance(string id, string node, Step from, Step to)
    {
        Disk disk = Get(id);
        Check(StepOf(id, node) >= from, $"{id} becomes {to} on {node} before it is {from}");
        if (StepOf(id, node) < to) disk.Nodes[node] = to;
        Check(!disk.IsSingleNode || disk.Nodes.Count == 1, $"{id} is on {string.Join(" and ", disk.Nodes.Keys)}");
    }

    private void Retreat(string id, string node, Step from, Step to)
    {
        Check(StepOf(id, node) <= from, $"{id} stops being {from} on {node} while it is {StepOf(id, node)}");
        if (StepOf(id, node) < from) return;
        if (to == Step.None) Get(id).Nodes.Remove(node);
        else Get(id).Nodes[node] = to;
    }

    private void Check(bool holds, string breach)
    {
        if (!holds) Breaches.Add(breach);
    }

    internal enum Step { None, Attached, Staged, Published }

    internal sealed record Disk(bool IsSingleNode, string Source)
    {
        public long Bytes { get; set; }

        /// <summary>The size of the file system.</summary>
        public long NodeBytes { get; set; }

        public SortedDictionary<string, Step> Nodes { get; } = new(StringComparer.Ordinal);
    }
}
