using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Cluster.Raft.Storage;

/// <summary>
/// The known data keys. The newest seals new data, and all can open existing data. Thread-safe; a key stays in the ring
/// until the ring is disposed.
/// </summary>
internal sealed class DataKeyRing : IDisposable
{
    private readonly Lock _lock = new();
    private volatile DataKey[] _keys;

    public DataKeyRing(RaftDataKeys keys) => _keys = [new DataKey(keys.Newest.AsSpan()), .. keys.Older.Select(key => new DataKey(key.AsSpan()))];

    public DataKey Newest => _keys[0];

    /// <summary>Returns the key for the fingerprint in a file's header, or null if it is unknown.</summary>
    public DataKey? Find(ReadOnlySpan<byte> fingerprint)
    {
        foreach (var key in _keys)
        {
            if (CryptographicOperations.FixedTimeEquals(fingerprint, key.Fingerprint)) return key;
        }

        return null;
    }

    /// <summary>Adds the key that seals new data from now on.</summary>
    public void Use(ReadOnlySpan<byte> newest)
    {
        var key = new DataKey(newest);
        lock (_lock) _keys = [key, .. _keys];
    }

    public override string ToString() => "***";

    public void Dispose()
    {
        foreach (var key in _keys) key.Dispose();
    }
}

/// <summary>
/// The keys of a member's storage, 32 bytes each. An older key may be discarded only when no file needs it any more.
/// </summary>
/// <param name="Newest">The key that seals new data.</param>
/// <param name="Older">The keys that open earlier data.</param>
public sealed record RaftDataKeys(ImmutableArray<byte> Newest, ImmutableArray<ImmutableArray<byte>> Older)
{
    public override string ToString() => "***";
}
