using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Manager.Api;

/// <summary>Converts changes into the watch events that one watcher has asked for.</summary>
internal sealed class WatchEvents
{
    private readonly HashSet<WatchKind> _kinds;
    private readonly ServiceId _service;
    private readonly bool _withPrevious, _withVolumes;

    public WatchEvents(WatchRequest request)
    {
        if (!ServiceId.TryParse(request.ServiceId, out _service))
            throw Replies.Refused(ErrorKind.Invalid, $"service_id: '{request.ServiceId}' is not an id");
        _kinds = [.. request.Kinds];
        _withPrevious = request.WithPrevious;
        _withVolumes = request.WithVolumes;
    }

    public IEnumerable<WatchEvent> Of(ChangeBatch batch)
    {
        foreach (Change change in batch.Changes)
        {
            if (_withVolumes && VolumeWatchEvents.Of(change, batch.Time) is { } news) yield return new() { Volume = news };
            if (!Wants(change.Row) || (IsBookkeeping(change) && !IsNameGone(batch, change))) continue;
            WatchEvent watchEvent = new() { Deleted = change.IsDeletion || change.Row is SecretRecord { IsReplaced: true } };
            SetObject(watchEvent, change.Row);
            if (_withPrevious && Previous(batch, change) is { } before) SetPrevious(watchEvent, before);
            yield return watchEvent;
        }
    }

    private bool Wants(object row) => row switch
    {
        NodeRecord => _service.IsNone ? Wants(WatchKind.Node) : _kinds.Contains(WatchKind.Node),
        ServiceRecord service => Wants(WatchKind.Service) && (_service.IsNone || service.Id == _service),
        TaskRecord task => Wants(WatchKind.Task) && (_service.IsNone || task.ServiceId == _service),
        ClusterRecord => Wants(WatchKind.Cluster) && _service.IsNone,
        NetworkRecord => Wants(WatchKind.Network) && _service.IsNone,
        SecretRecord file => Wants(file.Kind == Model.States.SecretKind.Secret ? WatchKind.Secret : WatchKind.Config) && _service.IsNone,
        StackRecord => Wants(WatchKind.Stack) && _service.IsNone,
        Model.Volumes.VolumeRecord => _withVolumes,
        _ => false,
    };

    /// <summary>
    /// Whether the change is internal bookkeeping that watchers do not see: a network's allocation cursor, which moves
    /// with each address, a replaced revision of a secret or config, or a change of a volume without a new event.
    /// </summary>
    private static bool IsBookkeeping(Change change) =>
        (change is { Before: NetworkRecord before, After: NetworkRecord after } && before.Spec == after.Spec)
            || change.Row is SecretRecord { IsReplaced: true }
            || (change.Row is Model.Volumes.VolumeRecord volume
                && (change.IsDeletion || volume.Event is null
                || volume.Event == (change.Before as Model.Volumes.VolumeRecord)?.Event));

    /// <summary>
    /// For users, a secret is removed once its name no longer resolves, even if its content stays in use for a while.
    /// </summary>
    private static bool IsNameGone(ChangeBatch batch, Change change) =>
        change is { Before: SecretRecord { IsReplaced: false }, After: SecretRecord { IsReplaced: true } gone }
            && !batch.Changes.Any(
                other => other.After is SecretRecord { IsReplaced: false } next && next.Kind == gone.Kind && next.Name == gone.Name);

    /// <summary>Returns the previous record. New content of a secret or config may come as a separate record.</summary>
    private static object? Previous(ChangeBatch batch, Change change) => change is { Before: null, After: SecretRecord { Revision: > 1 } newest }
        ? batch.Changes.Select(static other => other.Before).OfType<SecretRecord>()
            .FirstOrDefault(older => older.Kind == newest.Kind && older.Name == newest.Name)
        : change.Before;

    private bool Wants(WatchKind kind) => _kinds.Count == 0 || _kinds.Contains(kind);

    private static void SetObject(WatchEvent watchEvent, object row)
    {
        switch (row)
        {
            case NodeRecord node: watchEvent.Node = node.ToProto(); break;
            case ServiceRecord service: watchEvent.Service = service.ToProto(); break;
            case TaskRecord task: watchEvent.Task = task.ToProto(); break;
            case ClusterRecord cluster: watchEvent.Cluster = cluster.ToPublicProto(); break;
            case NetworkRecord network: watchEvent.Network = network.ToProto(); break;
            case SecretRecord file: watchEvent.File = file.ToPublicProto(); break;
            case StackRecord stack: watchEvent.Stack = stack.ToProto(); break;
            case Model.Volumes.VolumeRecord volume: watchEvent.Volume = volume.ToProto(); break;
        }
    }

    private static void SetPrevious(WatchEvent watchEvent, object row)
    {
        switch (row)
        {
            case NodeRecord node: watchEvent.PreviousNode = node.ToProto(); break;
            case ServiceRecord service: watchEvent.PreviousService = service.ToProto(); break;
            case TaskRecord task: watchEvent.PreviousTask = task.ToProto(); break;
            case ClusterRecord cluster: watchEvent.PreviousCluster = cluster.ToPublicProto(); break;
            case NetworkRecord network: watchEvent.PreviousNetwork = network.ToProto(); break;
            case SecretRecord file: watchEvent.PreviousFile = file.ToPublicProto(); break;
            case StackRecord stack: watchEvent.PreviousStack = stack.ToProto(); break;
        }
    }
}
