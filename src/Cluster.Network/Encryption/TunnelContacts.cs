using Cluster.Model.Encryption;

namespace Cluster.Network.Encryption;

/// <summary>Remembers when a probe last arrived on each <see cref="TunnelPath"/>. Thread-safe.</summary>
internal sealed class TunnelContacts(TimeProvider time)
{
    /// <summary>Three rounds of probes.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(35);

    private readonly Lock _lock = new();
    private Dictionary<TunnelPath, Contact> _contacts = [];

    /// <summary>Forgets all other paths, and returns those that are new.</summary>
    public IReadOnlyList<TunnelPath> Keep(IReadOnlyCollection<TunnelPath> paths)
    {
        lock (_lock)
        {
            TunnelPath[] added = [.. paths.Where(path => !_contacts.ContainsKey(path))];
            Contact unheard = new(time.GetTimestamp(), HasAnswered: false);
            _contacts = paths.ToDictionary(static path => path, path => _contacts.GetValueOrDefault(path, unheard));
            return added;
        }
    }

    /// <summary>Records a probe. Returns whether the path was silent until now.</summary>
    public bool Hear(TunnelPath path)
    {
        lock (_lock)
        {
            if (!_contacts.ContainsKey(path))
                return false;
            bool wasSilent = !Works(path);
            _contacts[path] = new(time.GetTimestamp(), HasAnswered: true);
            return wasSilent;
        }
    }

    /// <summary>Whether the path has ever answered. It still carries traffic while the other daemon is stopped.</summary>
    public bool HasAnswered(TunnelPath path) => Find(path) is { HasAnswered: true };

    /// <summary>Returns the nodes that this key cannot reach, in the order given.</summary>
    /// <param name="own">The key that this node sends with.</param>
    /// <param name="peers">The other nodes.</param>
    /// <param name="needsProof">If false, a new path counts as working until it has had time to answer.</param>
    public ValueList<NodeId> FindUnreachable(TunnelKey own, IEnumerable<NodeEndpoint> peers, bool needsProof)
    {
        Func<TunnelPath, bool> isFine = needsProof ? Works : IsRecent;
        return peers
            .Where(node => !node.IsDown && !node.TunnelKeys.Any(key => isFine(new(own, key))))
            .Select(static node => node.Id)
            .Take(NodeEncryption.MaxUnreachable)
            .ToValueList();
    }

    /// <summary>Whether every node that answers the old key also answers the next one.</summary>
    public bool CanReplace(TunnelKey old, TunnelKey next, IEnumerable<NodeEndpoint> peers) =>
        peers.All(node => Reaches(next, node) || !Reaches(old, node));

    private bool Reaches(TunnelKey own, NodeEndpoint node) => node.TunnelKeys.Any(key => Works(new(own, key)));

    private bool Works(TunnelPath path) => HasAnswered(path) && IsRecent(path);

    private bool IsRecent(TunnelPath path) => Find(path) is { } contact && time.GetElapsedTime(contact.At) < Patience;

    private Contact? Find(TunnelPath path)
    {
        lock (_lock)
            return _contacts.GetValueOrDefault(path);
    }

    /// <param name="At">The timestamp of the last probe that arrived or, without one, of the path's creation.</param>
    /// <param name="HasAnswered">Whether a probe has arrived.</param>
    private sealed record Contact(long At, bool HasAnswered);
}
