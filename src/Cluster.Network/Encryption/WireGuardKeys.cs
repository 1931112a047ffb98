using System.Globalization;

namespace Cluster.Network.Encryption;

/// <summary>
/// This node's key pairs, newest last: one at first, and two after the first rotation. They are stored in the run
/// directory, which is in memory, so they survive a daemon restart but not a reboot. Thread-safe.
/// </summary>
/// <param name="firstPort">The first port of the range. The range has one more port than there are keys, because a new
/// key's device is created before the oldest is removed.</param>
internal sealed class WireGuardKeys(string runDirectory, Func<int> firstPort, TimeProvider timeProvider)
{
    public const int Ports = 3;

    private const string Magic = "cluster-keys 1";
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path = Path.Combine(runDirectory, "keys");
    private readonly Lock _lock = new();
    private NodeId _node;
    private IReadOnlyList<NodeKey> _keys = [];

    /// <summary>Empty until <see cref="Of"/> has been called.</summary>
    public IReadOnlyList<NodeKey> Current
    {
        get
        {
            lock (_lock) return _keys;
        }
    }

    /// <summary>
    /// Returns the node's keys, and creates one if there is none. A machine that has become another node starts over,
    /// because the managers associate the old keys with the old node.
    /// </summary>
    public IReadOnlyList<NodeKey> Of(NodeId node)
    {
        lock (_lock)
        {
            if (_node == node) return _keys;
            IReadOnlyList<NodeKey> keys = Load(node);
            if (keys.Count == 0) Save(node, keys = [NodeKey.Create(firstPort(), timeProvider.GetUtcNow())]);
            (_node, _keys) = (node, keys);
            return keys;
        }
    }

    /// <summary>Creates a key without adding it yet.</summary>
    public NodeKey Create()
    {
        HashSet<int> taken = [.. Current.Select(key => key.Public.Port)];
        return NodeKey.Create(Enumerable.Range(firstPort(), Ports).First(port => !taken.Contains(port)), timeProvider.GetUtcNow());
    }

    /// <summary>Adds a key, replacing the oldest if there are already two.</summary>
    public void Add(NodeKey next)
    {
        lock (_lock)
        {
            IReadOnlyList<NodeKey> keys = [_keys[^1], next];
            Save(_node, keys);
            _keys = keys;
        }
    }

    public void Forget()
    {
        lock (_lock)
        {
            (_node, _keys) = (default, []);
            if (File.Exists(_path)) File.Delete(_path);
        }
    }

    private static string FirstLine(NodeId node) => $"{Magic} {node}";

    /// <summary>Returns no keys if the file belongs to another node or has another version.</summary>
    private IReadOnlyList<NodeKey> Load(NodeId node)
    {
        if (!File.Exists(_path) || File.ReadAllLines(_path) is not [var first, .. var lines] || first != FirstLine(node)) return [];
        return [.. lines.Select(line => line.Split(' ')).Select(words => new NodeKey(
            Convert.FromBase64String(words[0]),
            int.Parse(words[1], CultureInfo.InvariantCulture),
            DateTimeOffset.FromUnixTimeSeconds(long.Parse(words[2], CultureInfo.InvariantCulture))))];
    }

    private void Save(NodeId node, IReadOnlyList<NodeKey> keys)
    {
        Directory.CreateDirectory(runDirectory);
        string unfinished = _path + ".new";
        File.Delete(unfinished);
        using (StreamWriter file = new(
            unfinished, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OnlyOwner }))
        {
            file.WriteLine(FirstLine(node));
            foreach (NodeKey key in keys)
                file.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{key.Secret} {key.Public.Port} {key.Since.ToUnixTimeSeconds()}"));
        }

        File.Move(unfinished, _path, overwrite: true);
    }
}
