using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;

namespace Cluster.LabTests.Disorder;

/// <summary>
/// What befalls an overlay network and its services, each once and in an order that is left to chance: a host reboots, one loses its daemon, one
/// its cable, the leader changes, the replicas are scaled to four a host and to 3, and the network is removed and made again under the same name.
/// A host stays broken until the next one breaks, so that whatever comes between happens without it.
/// </summary>
internal sealed class Troubles(Lab lab, Action<string> print)
{
    private static readonly TimeSpan Limit = Eventually.Patience;

    private Random _random = new(0);
    private int _replicas = 5;
    private string? _broken;
    private Func<Task> _mend = () => Task.CompletedTask;

    /// <summary>One that is not broken.</summary>
    private string Manager => lab.Managers.First(manager => manager != _broken);

    /// <summary>Where the loss of one manager would be that of all, only workers break.</summary>
    private IReadOnlyList<string> Breakable => lab.Managers.Count > 2 ? lab.Hosts : lab.Workers;

    /// <summary>Begins and ends with a cluster that is whole, and five replicas.</summary>
    public async Task BefallAsync(int seed, CancellationToken ct)
    {
        print($"seed {Text(seed)}");
        _random = new Random(seed);
        Func<CancellationToken, Task>[] troubles =
            [RebootAsync, LoseDaemonAsync, LoseCableAsync, ChangeLeaderAsync, ScaleAsync, ScaleAsync, RemakeNetworkAsync];
        _random.Shuffle(troubles);
        foreach (Func<CancellationToken, Task> trouble in troubles) await trouble(ct);
        await MendAsync();
        await QuorumState.IsWholeAsync(lab, ct);
        await ScaleAsync(5, ct);
    }

    public async Task RemoveNetworkAsync(CancellationToken ct)
    {
        await DoAsync(["service", "rm", Replicas.Replicated, Replicas.Everywhere], "not found", ct);
        await DoAsync(["network", "rm", "--force", Replicas.Network], "", ct);
    }

    public async Task MakeNetworkAsync(CancellationToken ct)
    {
        string[] create = ["service", "create", "--detach", "--network", Replicas.Network], encrypted = ["--opt", "encrypted"];
        bool isEncrypted = _random.Next(2) == 0;
        print($"a network{(isEncrypted ? ", encrypted" : "")}");
        await DoAsync(["network", "create", "--ipv6", .. isEncrypted ? encrypted : [], Replicas.Network], "already exists", ct);
        string[] replicated = ["--name", Replicas.Replicated, "--replicas", Text(_replicas), "--publish", "8086:80"];
        await DoAsync([.. create, .. replicated, "lab/web:1"], "already exists", ct);
        await DoAsync([.. create, "--name", Replicas.Everywhere, "--mode", "global", "lab/web:1"], "already exists", ct);
        await HasReplicasAsync(ct);
    }

    private async Task RemakeNetworkAsync(CancellationToken ct)
    {
        print("the network is removed");
        await RemoveNetworkAsync(ct);
        await MakeNetworkAsync(ct);
    }

    /// <summary>First up, then down.</summary>
    private Task ScaleAsync(CancellationToken ct) => ScaleAsync(_replicas == 5 ? 4 * lab.Hosts.Count : 3, ct);

    private async Task ScaleAsync(int replicas, CancellationToken ct)
    {
        print($"{Text(replicas)} replicas instead of {Text(_replicas)}");
        _replicas = replicas;
        await DoAsync(["service", "scale", "--detach", $"{Replicas.Replicated}={Text(replicas)}"], "", ct);
        await HasReplicasAsync(ct);
    }

    private async Task HasReplicasAsync(CancellationToken ct) => await Eventually.HoldsAsync($"there are {_replicas} replicas", Limit, async token =>
    {
        CommandResult tasks = await lab.ClusterAsync(Manager, ["service", "ps", Replicas.Replicated, "--format", TaskRow.Format], token);
        return tasks.ExitCode == 0 && tasks.Lines.Select(TaskRow.Parse).Count(task => task.IsRunning) == _replicas
            ? null
            : tasks.Output + tasks.Errors;
    }, ct);

    private async Task ChangeLeaderAsync(CancellationToken ct)
    {
        string leader = await LeaderAsync(except: _broken, ct);
        print($"{leader}, which leads, loses its daemon for a moment");
        await lab.KillDaemonAsync(leader, ct);
        int left = lab.Managers.Count(manager => manager != leader && manager != _broken);
        if (left > lab.Managers.Count / 2) await LeaderAsync(except: leader, ct);
        await lab.StartAsync(leader, ct);
    }

    private async Task<string> LeaderAsync(string? except, CancellationToken ct)
    {
        string? leader = null;
        await Eventually.HoldsAsync($"somebody leads who is not {except}", Limit, async token =>
        {
            string asked = lab.Managers.First(manager => manager != _broken && manager != except);
            CommandResult nodes = await lab.ClusterAsync(asked, ["node", "ls", "--format", NodeRow.Format], token);
            leader = nodes.ExitCode == 0 ? nodes.Lines.Select(NodeRow.Parse).FirstOrDefault(node => node.ManagerStatus == "Leader")?.Host : null;
            return leader is not null && leader != except ? null : nodes.Output + nodes.Errors;
        }, ct);
        return leader!;
    }

    private Task RebootAsync(CancellationToken ct) => BreakAsync("loses its power", lab.KillAllAsync, lab.RebootAsync, ct);

    private Task LoseDaemonAsync(CancellationToken ct) => BreakAsync("loses its daemon", lab.KillDaemonAsync, lab.StartAsync, ct);

    private Task LoseCableAsync(CancellationToken ct) => BreakAsync("loses its cable", lab.CutAsync, lab.HealAsync, ct);

    /// <summary>Some are away for a moment, and some until the managers have noticed.</summary>
    private async Task BreakAsync(
        string what, Func<string, CancellationToken, Task> lose, Func<string, CancellationToken, Task> bringBack, CancellationToken ct)
    {
        await MendAsync();
        string host = Breakable[_random.Next(Breakable.Count)];
        bool isNoticed = _random.Next(2) == 0;
        print($"{host} {what}{(isNoticed ? ", and is missed" : "")}");
        (_broken, _mend) = (host, () => bringBack(host, ct));
        await lose(host, ct);
        if (!isNoticed) return;
        await Eventually.HoldsAsync($"{host} is missed", Limit, async token =>
        {
            CommandResult nodes = await lab.ClusterAsync(Manager, ["node", "ls", "--format", NodeRow.Format], token);
            return nodes.ExitCode == 0 && nodes.Lines.Select(NodeRow.Parse).Any(node => node.Host == host && node.Status == "Down")
                ? null
                : nodes.Output + nodes.Errors;
        }, ct);
    }

    private async Task MendAsync()
    {
        await _mend();
        (_broken, _mend) = (null, () => Task.CompletedTask);
    }

    /// <summary>Again and again, since managers change.</summary>
    /// <param name="command">What to do.</param>
    /// <param name="done">What an answer says when it was done before and nobody heard of it.</param>
    /// <param name="ct">Gives up.</param>
    private async Task DoAsync(string[] command, string done, CancellationToken ct) =>
        await Eventually.HoldsAsync(string.Join(' ', command), Limit, async token =>
        {
            CommandResult result = await lab.ClusterAsync(Manager, command, token);
            return result.ExitCode == 0 || (done.Length > 0 && result.Errors.Contains(done, StringComparison.Ordinal)) ? null : result.Errors;
        }, ct);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
