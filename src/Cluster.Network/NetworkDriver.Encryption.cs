using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Model.Encryption;
using Cluster.Network.Encryption;
using Cluster.Network.Overlay;

namespace Cluster.Network;

/// <summary>
/// Manages this node's keys, and the WireGuard tunnel that exists while a local task is on an encrypted network or the
/// cluster encrypts all traffic.
/// </summary>
public sealed partial class NetworkDriver
{
    /// <summary>Why the last attempt to encrypt all traffic failed, or null.</summary>
    private string? _trafficFailure;

    private (EncryptionStage Stage, string? Failure) _loggedEncryption;

    /// <summary>Raised on any thread when <see cref="Encryption"/> has news for the managers.</summary>
    public event Action? EncryptionChanged
    {
        add => _reporter.Changed += value;
        remove => _reporter.Changed -= value;
    }

    /// <summary>See <see cref="NodeDescription.Encryption"/>. Thread-safe.</summary>
    public NodeEncryption Encryption => _reporter.Read();

    private bool EncryptsTraffic => _table.Encryption != EncryptionStage.Off;

    private bool NeedsWireGuard => EncryptsTraffic || _table.Networks.Any(network => network.IsEncrypted);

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
        if (!NeedsWireGuard) return;
        _encryption.EndChange();
        try
        {
            await EncryptAsync(ct, probesAll: true);
        }
        finally
        {
            ReportEncryption();
        }

        if (_encryption.Obstacle is not null) return;
        if (!await _encryption.ChangeKeyAsync(_options.KeyPeriod, _options.TimeProvider.GetUtcNow(), _table, FindUnderlay(), ct)) return;
        LogNewKey();
        await EncryptAsync(ct);
    }

    private async Task EncryptAsync(CancellationToken ct, bool probesAll = false)
    {
        if (EncryptsTraffic)
        {
            await EncryptTrafficAsync(probesAll, ct);
            return;
        }

        _trafficFailure = null;
        if (_isTold) _traffic.Remove();
        if (!NeedsWireGuard) return;
        string? known = _encryption.Obstacle;
        await _encryption.ApplyAsync(_table, FindUnderlay(), ct);
        if (_encryption.Obstacle is { } obstacle && obstacle != known) LogNoEncryption(obstacle);
    }

    private async Task EncryptTrafficAsync(bool probesAll, CancellationToken ct)
    {
        try
        {
            Underlay underlay = FindUnderlay() ?? Underlay.Usual with { Port = _options.TunnelPort };
            _traffic.Prepare(_table, underlay);
            await _encryption.ApplyAsync(_table, underlay, ct);
            _trafficFailure = _encryption.Obstacle;
            if (_trafficFailure is null) _traffic.Connect(_table, underlay, probesAll);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _trafficFailure = e.Message;
            throw;
        }
    }

    /// <summary>Tells the managers that the table's stage is applied, but only if the rules that enforce it are.</summary>
    private void ReportEncryption()
    {
        if (EncryptsTraffic && !_table.Networks.IsEmpty) GuardTunnels();
        string? failure = _trafficFailure;
        if (EncryptsTraffic && !_isFastPathRemoved) failure ??= "the fast path could not be removed";
        _reporter.Record(_table, failure);
        if (_table.Encryption != _loggedEncryption.Stage) LogEncryptionStage(_table.Encryption);
        if (failure is not null && failure != _loggedEncryption.Failure) LogNoTrafficEncryption(failure);
        _loggedEncryption = (_table.Encryption, failure);
    }

    /// <summary>The scheduler avoids such a node, but does not place standalone containers.</summary>
    private void CheckEncryption(NetworkRequest request)
    {
        if (_table.Encryption < EncryptionStage.Sending) return;
        bool leavesNode = request.Addresses.Any(own => _table.Networks.Any(network => network.Id == own.NetworkId));
        if (leavesNode && WireGuardSupport.FindObstacle() is { } obstacle)
            throw new RuntimeException($"the cluster encrypts the traffic between its nodes, and this node cannot: {obstacle}", IsTemporary: false);
    }
}
