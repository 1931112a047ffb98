namespace Cluster.Agent.Paths;

/// <summary>Tells the nodes that probe this one which of its tasks are ready or primaries, whenever they hold an older list.</summary>
internal sealed class ReadyTaskReporter
{
    /// <summary>So many nodes are told of a change at once. Any others hear of it after their next probe.</summary>
    private const int MaxSubscribers = 256;

    private readonly OrderedDictionary<PathKey, PathMessage> _lastProbes = [];
    private HashSet<TaskId>? _ready;
    private HashSet<TaskId> _primaries = [];
    private ValueList<uint> _tags;
    private ulong _digest;
    private bool _mayHaveNews;

    /// <summary>False while the agent has not looked at the machine's containers.</summary>
    public bool HasFailed(TaskId task) => _ready?.Contains(task) == false;

    /// <summary>Null while the agent has not looked at the machine's containers.</summary>
    public bool? IsPrimary(TaskId task) => _ready is null ? null : _primaries.Contains(task);

    /// <summary>Returns whether the list has changed.</summary>
    public bool Use(IReadOnlyCollection<TaskId> ready, IReadOnlyCollection<TaskId> primaries)
    {
        if (_ready?.SetEquals(ready) == true && _primaries.SetEquals(primaries))
            return false;
        _ready = [.. ready];
        _primaries = [.. primaries];
        _tags = [.. ready.Select(PathMessage.TagOf), .. primaries.Select(PathMessage.PrimaryTagOf)];

        // FNV-1a, over the tags instead of bytes.
        _digest = _tags.Aggregate(0xcbf29ce484222325, static (hash, tag) => unchecked((hash ^ tag) * 0x100000001b3));
        _mayHaveNews = true;
        return true;
    }

    public void Probed(PathKey path, PathMessage probe, PathMtus mtus)
    {
        _lastProbes[path] = probe;
        _mayHaveNews |= probe.Digest != DigestFor(mtus.Of(path));
    }

    public void Send(PathMtus mtus, PathSender send)
    {
        if (_mayHaveNews && _ready is not null)
        {
            _mayHaveNews = false;
            for (int i = 0; i < _lastProbes.Count; i++)
            {
                (PathKey path, PathMessage probe) = _lastProbes.GetAt(i);
                ulong digest = DigestFor(mtus.Of(path));
                if (probe.Digest == digest)
                    continue;
                send(
                    path,
                    new(PathMessageKind.Report, probe.Token, probe.Tick, digest, mtus.Of(path)) { Tasks = _tags }
                );
                _lastProbes.SetAt(i, probe with { Digest = digest });
            }
        }

        if (_lastProbes.Count > MaxSubscribers)
            _lastProbes.Clear();
    }

    private ulong DigestFor(int mtu) => _digest ^ ((ulong)mtu << 48);
}
