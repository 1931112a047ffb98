using System.Globalization;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Disorder;

/// <summary>
/// One change or accident after the other: services are made, changed, scaled, rolled back and removed, nodes are drained, cut off, killed and
/// rebooted. One host at a time is broken, and one drained, which may be the same. Nobody waits for what a change leads to.
/// </summary>
internal sealed class DatabaseTroubles(Lab lab, Random random, Action<string> print)
{
    private const string Other = "beside";

    private static readonly TimeSpan Limit = Eventually.Patience;

    private string? _broken, _drained;
    private Func<CancellationToken, Task> _mend = static _ => Task.CompletedTask;
    private bool _hasOther;
    private int _number;

    private string Manager => lab.Managers.First(manager => manager != _broken);

    public Task BefallAsync(CancellationToken ct) => random.Next(10) switch
    {
        0 => BreakAsync("loses its cable", lab.CutAsync, lab.HealAsync, ct),
        1 => BreakAsync("loses its daemon", lab.KillDaemonAsync, lab.StartAsync, ct),
        2 => BreakAsync("loses its power", lab.KillAllAsync, lab.RebootAsync, ct),
        3 => DrainAsync(ct),
        4 => ActivateAsync(ct),
        5 => MakeOrRemoveOtherAsync(ct),
        6 => DoAsync(ct, "service", "update", "--detach", "--env-add", $"ROUND={Next()}", Ledger.Service),
        7 => DoAsync(ct, "service", "rollback", "--detach", Ledger.Service),
        8 => DoAsync(ct, "service", "scale", "--detach", $"{Ledger.Service}={random.Next(2).ToString(CultureInfo.InvariantCulture)}"),
        _ => DoAsync(ct, "service", "update", "--detach", "--force", Ledger.Service),
    };

    /// <summary>All hosts are well and active, and the database is wanted.</summary>
    public async Task MendAllAsync(CancellationToken ct)
    {
        await MendAsync(ct);
        await ActivateAsync(ct);
        await DoAsync(ct, "service", "scale", "--detach", $"{Ledger.Service}=1");
    }

    public async Task RemoveAsync(CancellationToken ct)
    {
        if (_hasOther) await DoAsync(ct, "service", "rm", "--wait", Other);
        await DoAsync(ct, "service", "rm", "--wait", Ledger.Service);
        foreach (string host in lab.Hosts) await lab.ExecuteAsync(host, ["cluster", "volume", "rm", Ledger.Volume], ct);
    }

    private string Next() => (++_number).ToString(CultureInfo.InvariantCulture);

    private async Task DrainAsync(CancellationToken ct)
    {
        await ActivateAsync(ct);
        _drained = lab.Hosts[random.Next(lab.Hosts.Count)];
        await DoAsync(ct, "node", "update", "--availability", "drain", _drained);
    }

    private async Task ActivateAsync(CancellationToken ct)
    {
        if (_drained is not { } host) return;
        await DoAsync(ct, "node", "update", "--availability", "active", host);
        _drained = null;
    }

    private async Task MakeOrRemoveOtherAsync(CancellationToken ct)
    {
        if (_hasOther) await DoAsync(ct, "service", "rm", Other);
        else await DoAsync(ct, "service", "create", "--detach", "--name", Other, "--replicas", "4", "lab/web:1");
        _hasOther = !_hasOther;
    }

    private async Task BreakAsync(
        string what, Func<string, CancellationToken, Task> lose, Func<string, CancellationToken, Task> bringBack, CancellationToken ct)
    {
        await MendAsync(ct);
        string host = lab.Hosts[random.Next(lab.Hosts.Count)];
        print($"{host} {what}");
        (_broken, _mend) = (host, token => bringBack(host, token));
        await lose(host, ct);
    }

    private async Task MendAsync(CancellationToken ct)
    {
        await _mend(ct);
        (_broken, _mend) = (null, static _ => Task.CompletedTask);
    }

    /// <summary>Until a manager has taken it. A change that is not possible now, such as a rollback to nothing, is none.</summary>
    private async Task DoAsync(CancellationToken ct, params string[] command)
    {
        print(string.Join(' ', command));
        await Eventually.HoldsAsync(string.Join(' ', command), Limit, async token =>
        {
            CommandResult result = await lab.ClusterAsync(Manager, command, token);
            return result.ExitCode != 0 && result.Errors.Contains("does not respond", StringComparison.Ordinal) ? result.Errors : null;
        }, ct);
    }
}
