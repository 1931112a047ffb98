using System.Globalization;

namespace Cluster.Network.Encryption;

/// <summary>
/// The key pairs of this node, the newest last: one, and two from the first change on. They are in a file of the run directory, which is in
/// memory: the next daemon finds them, and the next start of the machine makes new ones. Any thread.
/// </summary>
/// <param name="firstPort">Of as many as there are ports, one more than keys: a new key's device is there before the oldest one's goes.</param>
internal sealed class NodeKeys(string runDirectory, Func<int> firstPort, TimeProvider timeProvider)
{
    public const int Ports = 3;

    private const string Magic = "cluster-keys 1";
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path = Path.Combine(runDirectory, "keys");
    private readonly Lock _lock = new();
    private NodeId _node;
    private IReadOnlyList<NodeKey> _keys = [];

    /// <summary>Empty until <see cref="Of"/> was called.</summary>
    public IReadOnlyList<NodeKey> Current
    {
        get
        {
            lock (_lock) return _keys;
        }
    }

    /// <summary>Made when there are none. A machine that has become another node begins anew, since the managers know whose its keys were.</summary>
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

    /// <summary>One that is not among them yet.</summary>
    public NodeKey Create()
    {
        HashSet<int> taken = [.. Current.Select(key => key.Public.Port)];
        return NodeKey.Create(Enumerable.Range(firstPort(), Ports).First(port => !taken.Contains(port)), timeProvider.GetUtcNow());
    }

    /// <summary>Takes the place of the oldest, if there were two.</summary>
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

    /// <summary>None where the file is another node's, or of another version.</summary>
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
