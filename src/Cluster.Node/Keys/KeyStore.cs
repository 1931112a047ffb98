using System.Security.Cryptography;
using Cluster.Api.Storage;
using Google.Protobuf;

namespace Cluster.Node.Keys;

/// <summary>
/// Stores the node's keys in <c>&lt;state&gt;/node</c>. They are sealed under a local key in a separate file or, with
/// autolock, under the cluster's unlock key, which is never on disk in plaintext. The node lifecycle is the only
/// writer, one change at a time. Invariant: after a crash at any moment, the keys are readable with the old or the new
/// key, and the old key is still available where it is needed.
/// </summary>
internal sealed class KeyStore
{
    private const int KeyBytes = 32;

    private readonly string _directory;
    private readonly KeyFiles _files;
    private readonly SealedFile _keys;
    private readonly SealedFile _pending;
    private readonly string _ownKeyPath;
    private ClusterLock _lock = ClusterLock.Open;

    public KeyStore(string directory)
        : this(directory, new KeyFiles())
    {
    }

    internal KeyStore(string directory, KeyFiles files)
    {
        _directory = directory;
        _files = files;
        _keys = new SealedFile(Path.Combine(directory, "keys"), "key store", files);
        _pending = new SealedFile(Path.Combine(directory, "pending-join"), "pending join", files);
        _ownKeyPath = Path.Combine(directory, "key-encryption-key");
    }

    /// <summary>
    /// Whether this machine is a node. If that cannot be determined, it counts as a node whose keys are unreadable.
    /// </summary>
    public bool HasKeys => _keys.MayExist || new DirectoryInfo(_directory) is { LinkTarget: not null, Exists: false };

    /// <summary>The store needs the unlock key, which has not been given since startup.</summary>
    public bool IsLocked => _keys.Exists && !_lock.IsLocked && _keys.ReadGeneration() is not null;

    /// <summary>
    /// Opens the store with the unlock key that it was sealed with. Returns false and changes nothing for any other
    /// key.
    /// </summary>
    public bool TryUnlock(ReadOnlySpan<byte> unlockKey)
    {
        if (_keys.ReadGeneration() is not { } generation || unlockKey.Length != KeyBytes || _keys.TryRead(unlockKey, out _) is not { } content)
            return false;
        CryptographicOperations.ZeroMemory(content);
        _lock = new ClusterLock(generation, [.. unlockKey]);

        // The local key is left over if the machine crashed while the store was being locked.
        EraseOwnKey();
        return true;
    }

    public NodeKeys Load()
    {
        if (IsLocked) throw new KeyStoreException($"{_keys.Path} is locked: 'cluster node unlock' opens it");
        _keys.ReadGeneration(); // says why it cannot be read, before another key is made for it
        byte[] content = _keys.Read(_lock.IsLocked ? _lock.UnlockKey.AsSpan() : OwnKey());
        try
        {
            return NodeKeysCodec.ToModel(Api.Storage.NodeKeys.Parser.ParseFrom(content));
        }
        finally
        {
            CryptographicOperations.ZeroMemory(content);
        }
    }

    /// <summary>Saves under the key that currently seals the store.</summary>
    public void Save(NodeKeys keys) => Save(keys, _lock);

    /// <summary>Saves under the lock's unlock key, or under a local key if the lock is open.</summary>
    public void Save(NodeKeys keys, ClusterLock sealedBy)
    {
        byte[] content = NodeKeysCodec.ToStored(keys).ToByteArray();
        try
        {
            if (sealedBy.IsLocked)
            {
                KeyFiles.CreateDirectory(_directory);
                _keys.Write(content, sealedBy.UnlockKey.AsSpan(), sealedBy.Generation);
                _lock = sealedBy;
                EraseOwnKey();
            }
            else
            {
                _keys.Write(content, _lock.IsLocked ? NewOwnKey() : OwnKey(), generation: null);
                _lock = sealedBy;
            }
        }
        finally
        {
            CryptographicOperations.ZeroMemory(content);
        }
    }

    /// <summary>Deletes the keys after the cluster did not accept this node. The pending join key is kept.</summary>
    public void ForgetKeys()
    {
        _keys.Delete();
        _lock = ClusterLock.Open;
    }

    /// <summary>
    /// Returns the key pair of an earlier join that may have reached the cluster, or a new one that is stored before
    /// use.
    /// </summary>
    public ECDsa PendingJoinKey()
    {
        if (_pending.Exists)
        {
            ECDsa stored = ECDsa.Create();
            stored.ImportPkcs8PrivateKey(PendingJoin.Parser.ParseFrom(_pending.Read(OwnKey())).PrivateKeyPkcs8.Span, out _);
            return stored;
        }

        ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        _pending.Write(
            new PendingJoin { PrivateKeyPkcs8 = ByteString.CopyFrom(key.ExportPkcs8PrivateKey()) }.ToByteArray(), OwnKey(), generation: null);
        return key;
    }

    /// <summary>
    /// Deletes the pending join key. On a machine that is in no cluster, also deletes the key that sealed it.
    /// </summary>
    public void ForgetPendingJoin()
    {
        if (HasKeys) _pending.Delete();
        else Clear();
    }

    /// <summary>Deletes all keys of the cluster.</summary>
    public void Clear()
    {
        _lock = ClusterLock.Open;
        if (Directory.Exists(_directory)) Directory.Delete(_directory, recursive: true);
    }

    private byte[] OwnKey()
    {
        if (File.Exists(_ownKeyPath))
        {
            byte[] stored = File.ReadAllBytes(_ownKeyPath);
            return stored.Length == KeyBytes
                ? stored
                : throw new KeyStoreException($"{_ownKeyPath} has {stored.Length} bytes, not {KeyBytes}: restore it from a backup");
        }

        if (_keys.Exists)
            throw new KeyStoreException($"{_ownKeyPath} is missing, and without it {_keys.Path} cannot be opened: restore it from a backup");
        return NewOwnKey();
    }

    private byte[] NewOwnKey()
    {
        KeyFiles.CreateDirectory(_directory);
        byte[] key = RandomNumberGenerator.GetBytes(KeyBytes);
        _files.Replace(_ownKeyPath, key);
        return key;
    }

    /// <summary>Also deletes the pending join, which is sealed under that key.</summary>
    private void EraseOwnKey()
    {
        _pending.Delete();
        _files.Erase(_ownKeyPath);
    }
}

/// <summary>The key store cannot be read. The message names the file, the reason and the remedy.</summary>
public sealed class KeyStoreException(string message, Exception? cause = null) : Exception(message, cause);
