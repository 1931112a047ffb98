using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Simulation.Volumes;

/// <summary>
/// The data that the cluster owes to each slot. A promise begins when a committed claim has the data's identity, and
/// only a user's command ends it, whatever the product does to the claim.
/// </summary>
internal sealed class DataPromises
{
    private readonly Dictionary<UInt128, Content> _origins = [];
    private readonly Dictionary<VolumeClaimKey, Content> _promised = [];

    /// <summary>After a restore, a task may get a node for the second time.</summary>
    private readonly Dictionary<(TaskId Task, NodeId Node, string Volume), Content?> _owed = [];

    /// <summary>The version in which a claim or record first had each identity.</summary>
    private readonly Dictionary<VolumeIdentity, ulong> _known = [];

    /// <summary>The slots of the volumes of tasks that were placed before their slot had a promise.</summary>
    private readonly Dictionary<(TaskId Task, string Volume), VolumeClaimKey> _unbound = [];

    private readonly HashSet<(VolumeClaimKey Key, Content Origin)> _usedByUnbound = [];
    private readonly HashSet<RequestId> _commands = [];
    private readonly HashSet<Content> _removed = [];

    public void Created(Content origin) => _origins[origin.WrittenAs.Id] = origin;

    /// <summary>Marks a request as a user's decision about the data of the claims and records that it changes.</summary>
    public void Allow(RequestId command) => _commands.Add(command);

    public void RemovedByUser(Content origin) => _removed.Add(origin);

    public bool IsKnown(VolumeIdentity identity) => _known.ContainsKey(identity);

    public bool IsPromised(Content origin) => !_removed.Contains(origin) && _promised.ContainsValue(origin);

    /// <summary>Returns the origin of the slot's data, or null.</summary>
    public Content? Of(VolumeClaimKey key) => UnlessRemoved(_promised.GetValueOrDefault(key));

    /// <summary>Returns the origin of the data that was promised when the task got its node, or null.</summary>
    public Content? OwedTo(TaskId task, NodeId node, string volume) =>
        UnlessRemoved(_owed.GetValueOrDefault((task, node, volume)));

    public void Mounted(TaskId task, string volume, Content origin)
    {
        if (_unbound.TryGetValue((task, volume), out VolumeClaimKey key))
        {
            _usedByUnbound.Add((key, origin));
        }
    }

    /// <summary>Data that a user had removed counts again once a task uses a surviving copy.</summary>
    public void Started(Content origin) => _removed.Remove(origin);

    /// <summary>Returns the volumes that a user has adopted, or that no slot had before: older data may be chosen there.</summary>
    public List<ChosenVolume> Committed(ChangeBatch batch, StoreSnapshot state)
    {
        List<ChosenVolume> chosen = [];
        bool isCommand = batch.Changes.Any(change => change.After is RequestRecord one && _commands.Contains(one.Id));
        foreach (Change change in batch.Changes)
        {
            if (change.Row is VolumeClaim claim)
            {
                bool isFirst = _origins.TryGetValue(claim.Identity.Id, out Content? origin) && !IsPromised(origin);
                if (!change.IsDeletion && (isCommand || isFirst))
                {
                    chosen.Add(new(claim.NodeId, claim.Key.Volume, claim.Identity));
                }

                NoteClaim(state, claim, change.IsDeletion, isCommand);
            }
            else if (change.After is VolumeRecord record)
            {
                // After a release, the record of a replicated volume learns the identity before any claim does.
                bool isNew = (change.Before as VolumeRecord)?.Identity.Id != record.Identity.Id;
                if (isNew && _origins.TryGetValue(record.Identity.Id, out Content? origin) && !IsPromised(origin))
                {
                    chosen.Add(new(record.NodeId, record.Name, record.Identity));
                }

                NoteRecord(record, batch.Version, isCommand);
            }
        }

        foreach (Change change in batch.Changes)
        {
            bool hadNode = change.Before is TaskRecord { NodeId.IsNone: false };
            if (!hadNode && change.After is TaskRecord { NodeId.IsNone: false } task)
            {
                NotePlacement(state, task);
            }
        }

        return chosen;
    }

    /// <summary>The cluster goes on from this state, and knows only what the history up to it knew.</summary>
    /// <param name="state">What was found in the backup or log.</param>
    /// <param name="lastCommon">The last version that the state shares with the committed history.</param>
    public void Recovered(StoreSnapshot state, ulong lastCommon)
    {
        foreach ((VolumeIdentity identity, ulong version) in _known.ToArray())
        {
            // Versions repeat from here on, so what stays must be older than any of them.
            _known[identity] = 0;
            if (version > lastCommon)
            {
                _known.Remove(identity);
            }
        }

        _promised.Clear();
        foreach (VolumeClaim claim in state.VolumeClaims)
        {
            NoteClaim(state, claim, isDeleted: false, isCommand: false);
        }

        foreach (VolumeRecord record in state.Volumes)
        {
            NoteRecord(record, state.Version, isCommand: false);
        }
    }

    /// <summary>Returns the claims that a task's slot would have for its volumes.</summary>
    public static IEnumerable<VolumeClaimKey> KeysOf(StoreSnapshot state, TaskRecord task)
    {
        if (state.GetService(task.ServiceId) is not { } service || state.GetTemplate(task.Template) is not { } template)
        {
            yield break;
        }

        foreach (Mount mount in template.Container.Mounts)
        {
            string name = mount.Source.Replace("{{.Task.Slot}}", $"{task.Slot}", StringComparison.Ordinal);
            yield return new VolumeClaimKey(service.Spec.Name, task.Slot, name);
        }
    }

    private void NoteClaim(StoreSnapshot state, VolumeClaim claim, bool isDeleted, bool isCommand)
    {
        bool areServiceAndNodeRemoved =
            isDeleted && state.FindServiceByName(claim.Key.Service) is null && state.GetNode(claim.NodeId) is null;
        if (isCommand || areServiceAndNodeRemoved || Of(claim.Key) is null)
        {
            _promised.Remove(claim.Key);
        }

        if (isDeleted || claim.NodeId.IsNone || !_origins.TryGetValue(claim.Identity.Id, out Content? origin))
        {
            return;
        }

        _known.TryAdd(claim.Identity, state.Version);
        if (Of(claim.Key) is null || _usedByUnbound.Contains((claim.Key, origin)))
        {
            _promised[claim.Key] = origin;
            _usedByUnbound.Remove((claim.Key, origin));
        }
    }

    private void NoteRecord(VolumeRecord record, ulong version, bool isCommand)
    {
        if (!_origins.TryGetValue(record.Identity.Id, out Content? origin))
        {
            return;
        }

        _known.TryAdd(record.Identity, version);
        if (isCommand && record.Phase == VolumePhase.Removing)
        {
            _removed.Add(origin);
        }
    }

    private void NotePlacement(StoreSnapshot state, TaskRecord task)
    {
        foreach (VolumeClaimKey key in KeysOf(state, task))
        {
            VolumeIdentity recorded = state.FindVolume(task.NodeId, key.Volume)?.Identity ?? default;
            Content? origin = Of(key) ?? _origins.GetValueOrDefault(recorded.Id);
            _owed[(task.Id, task.NodeId, key.Volume)] = origin;
            if (origin is null)
            {
                _unbound[(task.Id, key.Volume)] = key;
            }
        }
    }

    private Content? UnlessRemoved(Content? origin) => origin is null || _removed.Contains(origin) ? null : origin;
}

internal sealed record ChosenVolume(NodeId Node, string Name, VolumeIdentity Identity);
