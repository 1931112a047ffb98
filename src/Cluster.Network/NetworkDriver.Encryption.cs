using Cluster.Network.Encryption;

namespace Cluster.Network;

/// <summary>The keys of this node, and what is made with them while a task here is on an encrypted network.</summary>
public sealed partial class BridgeNetworkPlane
{
    private bool IsOnEncryptedNetwork => _table.Networks.Any(network => network.IsEncrypted);

    private bool IsEncrypted(NetworkId id) => _table.Networks.Any(network => network.Id == id && network.IsEncrypted);

    /// <summary>
    /// What the managers are to tell the other nodes; called before the first table comes. None when it has turned out that this node can be on no
    /// encrypted network: the managers give it no such tasks then. Any thread.
    /// </summary>
    /// <param name="node">This one.</param>
    public ValueList<TunnelKey> TunnelKeysOf(NodeId node)
    {
        IReadOnlyList<NodeKey> keys = _keys.Of(node);
        return _encryption.IsImpossible ? [] : keys.Select(key => key.Public).ToValueList();
    }

    /// <summary>Makes again what is gone, such as a process that died, and changes keys that are old enough.</summary>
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
