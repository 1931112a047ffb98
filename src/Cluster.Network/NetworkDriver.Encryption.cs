using Cluster.Network.Encryption;

namespace Cluster.Network;

/// <summary>
/// Manages this node's keys, and the WireGuard tunnel that exists while a local task is on an encrypted network.
/// </summary>
public sealed partial class NetworkDriver
{
    private bool IsOnEncryptedNetwork => _table.Networks.Any(network => network.IsEncrypted);

    private bool IsEncrypted(NetworkId id) => _table.Networks.Any(network => network.Id == id && network.IsEncrypted);

    /// <summary>
    /// Returns the keys for the managers to distribute to other nodes. Called before the first table arrives. Empty
    /// once it is known that this node cannot join encrypted networks; the managers then assign it no such tasks.
    /// Thread-safe.
    /// </summary>
    /// <param name="node">This node's id.</param>
    public ValueList<TunnelKey> TunnelKeysOf(NodeId node)
    {
        IReadOnlyList<NodeKey> keys = _keys.Of(node);
        return _encryption.IsImpossible ? [] : keys.Select(key => key.Public).ToValueList();
    }

    /// <summary>Recreates missing parts, such as a process that died, and rotates keys that are old enough.</summary>
    private async Task MaintainEncryptionAsync(CancellationToken ct)
    {
        if (!IsOnEncryptedNetwork) return;
        _encryption.EndChange();
        await EncryptAsync(ct);
        if (_encryption.Obstacle is not null) return;
        if (!await _encryption.ChangeKeyAsync(_options.KeyPeriod, _options.TimeProvider.GetUtcNow(), _table, FindUnderlay(), ct)) return;
        LogNewKey();
        await EncryptAsync(ct);
    }

    private async Task EncryptAsync(CancellationToken ct)
    {
        if (!IsOnEncryptedNetwork) return;
        string? known = _encryption.Obstacle;
        await _encryption.ApplyAsync(_table, FindUnderlay(), ct);
        if (_encryption.Obstacle is { } obstacle && obstacle != known) LogNoEncryption(obstacle);
    }
}
