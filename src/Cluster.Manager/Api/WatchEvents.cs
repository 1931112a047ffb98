using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Objects;
using Cluster.Store;
using Cluster.Store.Replication;

namespace Cluster.Manager.Services;

/// <summary>What one watcher asked to see of the changes.</summary>
internal sealed class WatchEvents
{
    private readonly HashSet<WatchKind> _kinds;
    private readonly ServiceId _service;
    private readonly bool _withPrevious;

    public WatchEvents(WatchRequest request)
    {
        if (!ServiceId.TryParse(request.ServiceId, out _service))
            throw Replies.Refused(RefusalKind.Invalid, $"service_id: '{request.ServiceId}' is not an id");
        _kinds = [.. request.Kinds];
        _withPrevious = request.WithPrevious;
    }

    public IEnumerable<WatchEvent> Of(ChangeBatch batch)
    {
        foreach (Change change in batch.Changes)
        {
            if (!Wants(change.Row) || (IsBookkeeping(change) && !IsNameGone(batch, change))) continue;
            WatchEvent watchEvent = new() { Deleted = change.IsDeletion || change.Row is FileRecord { IsReplaced: true } };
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
        FileRecord file => Wants(file.Kind == Model.States.FileKind.Secret ? WatchKind.Secret : WatchKind.Config) && _service.IsNone,
        StackRecord => Wants(WatchKind.Stack) && _service.IsNone,
        _ => false,
    };

    /// <summary>
    /// With each address that a network gives, its row notes from where the next one is looked for. That is nobody's news, and neither are the rows
    /// of contents that a secret or config has had before.
    /// </summary>
    private static bool IsBookkeeping(Change change) =>
        (change is { Before: NetworkRecord before, After: NetworkRecord after } && before.Spec == after.Spec)
            || change.Row is FileRecord { IsReplaced: true };

    /// <summary>To people a secret is removed when its name stands for nothing any more, also where something uses the content for a while.</summary>
    private static bool IsNameGone(ChangeBatch batch, Change change) =>
        change is { Before: FileRecord { IsReplaced: false }, After: FileRecord { IsReplaced: true } gone }
            && !batch.Changes.Any(other => other.After is FileRecord { IsReplaced: false } next && next.Kind == gone.Kind && next.Name == gone.Name);

    /// <summary>Another content may come with a row of its own.</summary>
    private static object? Previous(ChangeBatch batch, Change change) => change is { Before: null, After: FileRecord { Revision: > 1 } newest }
        ? batch.Changes.Select(static other => other.Before).OfType<FileRecord>()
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
            case FileRecord file: watchEvent.File = file.ToPublicProto(); break;
            case StackRecord stack: watchEvent.Stack = stack.ToProto(); break;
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
            case FileRecord file: watchEvent.PreviousFile = file.ToPublicProto(); break;
            case StackRecord stack: watchEvent.PreviousStack = stack.ToProto(); break;
        }
    }
}
