using Cluster.Agent.Networking;
using Cluster.Model.Paths;
using Cluster.Network.Paths;

namespace Cluster.Network;

/// <summary>Keeps traffic away from the tasks that this node's own probes do not reach.</summary>
public sealed partial class NetworkDriver
{
    private readonly PathProber _paths;

    /// <summary>What this node's probes have found. Thread-safe.</summary>
    public NodePaths Paths => _paths.Paths;

    /// <summary>How often this process has begun to avoid a node. Thread-safe.</summary>
    public long PathEjections => _paths.Ejections;

    /// <summary>Sets the tasks of this node that can take connections, which its peers learn. Thread-safe.</summary>
    public void UseReadyTasks(IReadOnlyList<TaskId> tasks, IReadOnlyList<TaskId> primaries) =>
        _paths.UseReadyTasks(tasks, primaries);

    /// <summary>Sets the tasks that the proxy has ejected, which other traffic then avoids too. Thread-safe.</summary>
    public void UseEjectedTasks(IReadOnlyList<TaskId> tasks) => _paths.UseEjectedTasks(tasks);

    /// <summary>Probes, and applies the results, until cancelled.</summary>
    internal Task FollowPathsAsync(CancellationToken ct) =>
        Steps.RunTogetherAsync([stop => _paths.RunAsync(_options.TimeProvider, stop), ApplyVerdictsAsync], ct);

    private Task ConnectProbesAsync() =>
        _isTold ? _paths.ConnectAsync(_table, FindUnderlay(), _encryption.IsGuarded) : Task.CompletedTask;

    private async Task ApplyVerdictsAsync(CancellationToken ct)
    {
        bool isBehind = false;
        while (true)
        {
            if (isBehind)
                await Task.Delay(LookPeriod, _options.TimeProvider, ct);
            else
                await _paths.News.ReadAsync(ct);
            try
            {
                await LockedAsync("apply the results of path probes", () => RebalanceAsync(isBehind, ct), ct);
                isBehind = false;
            }
            catch (Exception e) when (!ct.IsCancellationRequested) // the edge: the node goes on with its old rules
            {
                if (!isBehind)
                    LogFailed(e.Message);
                isBehind = true;
            }
        }
    }

    /// <summary>Only the choice among tasks changes. Tunnels, routes and open connections stay.</summary>
    private async Task<bool> RebalanceAsync(bool isBehind, CancellationToken ct)
    {
        if (!_isTold)
            return false;
        NetworkTable before = _table;
        Decide();
        if (_table == before && !isBehind)
            return false;
        await Steps.DoAllAsync([() => _naming.ApplyAsync(_table), Steps.Of(ApplyMesh), () => ApplyFastPathAsync()], ct);
        return true;
    }

    private void Decide()
    {
        _table = _paths.Decide();
        _resets.FollowRoles(_table);
        Proxy?.UsePaths(_paths.Paths);
    }
}
