using Cluster.Api.Codec;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.State;

/// <summary>Applies changes to an <see cref="AgentState"/>. A status change for an unknown task is ignored.</summary>
public sealed class AgentStateBuilder
{
    private readonly SortedDictionary<AssignmentKey, PackedItem> _items = [];
    private readonly SortedDictionary<TaskId, StoredStatus> _statuses = [];
    private readonly SortedDictionary<VolumeId, AgentStateChange.PutPromise> _promises = [];
    private ulong _version;

    public AgentStateBuilder()
    {
    }

    public AgentStateBuilder(AgentState state)
    {
        (Incarnation, _version) = (state.Incarnation, state.Version);
        foreach (PackedItem item in state.Items) _items.Add(item.Key, item);
        foreach (StoredStatus status in state.Statuses) _statuses.Add(status.TaskId, status);
        foreach (AgentStateChange.PutPromise promise in state.Promises) Apply(promise);
    }

    public ulong Incarnation { get; private set; }

    /// <summary>
    /// Returns whether all these changes may be synced later: each allows it, and none changes the incarnation.
    /// </summary>
    public bool MayWait(IReadOnlyList<AgentStateChange> changes) =>
        changes.All(change => change.MayWait && (change is not AgentStateChange.Position position || position.Incarnation == Incarnation));

    public void Apply(AgentStateChange change)
    {
        switch (change)
        {
            case AgentStateChange.Position position:
                (Incarnation, _version) = (position.Incarnation, position.Version);
                break;
            case AgentStateChange.PutItem { Item: { } item }:
                _items[item.Key] = item;
                if (item.Key.Kind == AssignmentKind.Task)
                    _statuses.TryAdd(new TaskId(item.Key.Id), new StoredStatus(new TaskId(item.Key.Id), TaskStatus.New, IsCleared: false));
                break;
            case AgentStateChange.RemoveItem { Key: var key }:
                _items.Remove(key);
                if (key.Kind == AssignmentKind.Task) _statuses.Remove(new TaskId(key.Id));
                if (key.Kind == AssignmentKind.Volume) _promises.Remove(new VolumeId(key.Id));
                break;
            case AgentStateChange.PutPromise promise when _items.ContainsKey(new(AssignmentKind.Volume, promise.VolumeId.Value)):
                _promises[promise.VolumeId] = promise;
                break;
            case AgentStateChange.PutStatus put when _statuses.ContainsKey(put.TaskId):
                _statuses[put.TaskId] = new StoredStatus(put.TaskId, put.Status, put.IsCleared);
                break;
        }
    }

    public AgentState Build() => new(Incarnation, _version, [.. _items.Values], [.. _statuses.Values]) { Promises = [.. _promises.Values] };
}
