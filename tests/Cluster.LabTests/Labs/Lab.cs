using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Cluster.LabTests.Leftovers;
using Cluster.LabTests.Tables;

namespace Cluster.LabTests.Labs;

/// <summary>One lab, driven by the script that people use (deploy/lab), which knows all about the hosts whatever a test did to them.</summary>
/// <param name="name">Its name.</param>
/// <param name="managers">How many managers it has.</param>
/// <param name="workers">How many workers it has.</param>
internal sealed class Lab(string name, int managers, int workers)
{
    public const string NamePrefix = "test";

    /// <summary>The machine beside the hosts.</summary>
    public const string LanAddress = "10.99.0.1";

    public static readonly string Script = FindScript();

    /// <summary>What command lines on a host begin with, as the script says: asked once, since it takes longer than most of the commands.</summary>
    private readonly ConcurrentDictionary<string, IReadOnlyList<string>> _entrances = new(StringComparer.Ordinal);

    public string Name => name;

    public IReadOnlyList<string> Managers { get; } = Names('m', managers);

    public IReadOnlyList<string> Workers { get; } = Names('w', workers);

    public IReadOnlyList<string> Hosts => [.. Managers, .. Workers];

    /// <summary>Has the script do something.</summary>
    public async Task<CommandResult> RunAsync(IEnumerable<string> arguments, CancellationToken ct)
    {
        _entrances.Clear(); // another build's programs are in another place
        return await Command.RunAsync(Script, ["--name", name, .. arguments], ct);
    }

    /// <summary>Runs a command on a host, or on 'lan', the machine beside them, with <c>cluster</c> and <c>ctr</c> set up for its daemon.</summary>
    public Task<CommandResult> ExecuteAsync(string host, IEnumerable<string> command, CancellationToken ct) =>
        ExecuteAsync(host, command, input: default, ct);

    public async Task<CommandResult> ExecuteAsync(string host, IEnumerable<string> command, ReadOnlyMemory<byte> input, CancellationToken ct)
    {
        if (!_entrances.TryGetValue(host, out var entrance))
        {
            entrance = (await Command.RunAsync(Script, ["--name", name, "entrance", host], ct)).OrThrow().Lines;
            _entrances[host] = entrance;
        }

        string[] words = [.. command];
        var result = await Command.RunAsync(entrance[0], [.. entrance.Skip(1), .. words], input, ct);

        // The entrance is so long that a summary of failures would end before the command's error message.
        return result with { Command = $"{host}: {string.Join(' ', words)}" };
    }

    /// <summary>What people read at the end is in the result.</summary>
    /// <param name="options">What else <c>deploy/lab up</c> is told.</param>
    /// <param name="ct">Gives up.</param>
    /// <param name="programs">A directory with the programs that its hosts begin with; null: today's.</param>
    public async Task<CommandResult> UpAsync(IEnumerable<string> options, CancellationToken ct, string? programs = null)
    {
        string[] environment = programs is null ? [] : [$"CLUSTER_PROGRAMS={programs}"];
        string[] up = [Script, "--name", name, "up", "--managers", Text(managers), "--workers", Text(workers), .. options];
        return (await Command.RunAsync("env", [.. environment, .. up], ct)).OrThrow();
    }

    public async Task DownAsync(CancellationToken ct) => (await RunAsync(["down"], ct)).OrThrow();

    public async Task KillDaemonAsync(string host, CancellationToken ct) => (await RunAsync(["kill", host], ct)).OrThrow();

    public async Task KillAllAsync(string host, CancellationToken ct) => (await RunAsync(["kill", host, "--all"], ct)).OrThrow();

    public async Task StartAsync(string host, CancellationToken ct) => (await RunAsync(["start", host], ct)).OrThrow();

    /// <summary>Takes the host's power and gives it back.</summary>
    public async Task RebootAsync(string host, CancellationToken ct) => (await RunAsync(["reboot", host], ct)).OrThrow();

    /// <summary>Replaces the host's programs by those of a directory, as an upgrade does.</summary>
    public async Task UpgradeAsync(string host, string programs, CancellationToken ct) => (await RunAsync(["upgrade", host, programs], ct)).OrThrow();

    public async Task CutAsync(string host, CancellationToken ct) => (await RunAsync(["cut", host], ct)).OrThrow();

    public async Task HealAsync(string host, CancellationToken ct) => (await RunAsync(["heal", host], ct)).OrThrow();

    /// <summary>Lets nothing through between two hosts.</summary>
    public async Task CutAsync(string host, string other, CancellationToken ct) => (await RunAsync(["cut", host, other], ct)).OrThrow();

    public async Task HealAsync(string host, string other, CancellationToken ct) => (await RunAsync(["heal", host, other], ct)).OrThrow();

    /// <summary>
    /// Fails, with the list, when any host has something that nobody owns, or its kernel something else than the managers say. In machines only the
    /// script can look for the first.
    /// </summary>
    public async Task CheckAsync(CancellationToken ct)
    {
        if (!HasMachines) await LeftoversCheck.RunAsync(this, ct);
        await TablesCheck.RunAsync(this, ct);
    }

    /// <summary>Has the script look for what nobody owns, as people do. Some tests ask it, so that it agrees with <see cref="CheckAsync"/>.</summary>
    public async Task CheckWithScriptAsync(CancellationToken ct) => (await RunAsync(["check"], ct)).OrThrow();

    /// <summary>Runs <c>cluster</c> on the first manager.</summary>
    public async Task<CommandResult> ClusterAsync(IEnumerable<string> arguments, CancellationToken ct) =>
        await ClusterAsync(Managers[0], arguments, ct);

    /// <summary>
    /// Asks a manager, or a worker's daemon. Managers that are virtual machines are asked from beside them: a process takes seconds to start there.
    /// </summary>
    public async Task<CommandResult> ClusterAsync(string host, IEnumerable<string> arguments, CancellationToken ct) =>
        HasMachines && Managers.Contains(host)
            ? await ExecuteAsync("lan", ["cluster", "--identity", await IdentityAsync(ct), "--host", AddressOf(host), .. arguments], ct)
            : await ExecuteAsync(host, ["cluster", .. arguments], ct);

    public async Task<IReadOnlyList<NodeRow>> NodesAsync(CancellationToken ct) => await NodesAsync(Managers[0], ct);

    /// <summary>The nodes as that manager shows them.</summary>
    public async Task<IReadOnlyList<NodeRow>> NodesAsync(string host, CancellationToken ct) =>
        [.. (await ClusterAsync(host, ["node", "ls", "--format", NodeRow.Format], ct)).OrThrow().Lines.Select(NodeRow.Parse)];

    public async Task<IReadOnlyList<TaskRow>> TasksAsync(string service, CancellationToken ct) =>
        [.. (await ClusterAsync(["service", "ps", service, "--no-trunc", "--format", TaskRow.Format], ct)).OrThrow().Lines.Select(TaskRow.Parse)];

    /// <summary>Until the image is what goes: a removed service's containers may use it for a moment.</summary>
    public async Task PruneImageAsync(string host, string image, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{image} is pruned on {host}", Eventually.Patience, async token =>
        {
            var pruned = (await ClusterAsync(host, ["image", "prune", "--force"], token)).OrThrow().Output;
            return pruned.Contains(image, StringComparison.Ordinal) ? null : $"only this is: {pruned}";
        }, ct);

    public async Task<IReadOnlyList<ServiceRow>> ServicesAsync(CancellationToken ct) =>
        [.. (await ClusterAsync(["service", "ls", "--format", ServiceRow.Format], ct)).OrThrow().Lines.Select(ServiceRow.Parse)];

    /// <summary>What containerd runs on the host, whether clusterd knows of it or not.</summary>
    public async Task<IReadOnlyList<ContainerRow>> ContainersAsync(string host, CancellationToken ct) => HasMachines
        ? [.. (await ExecuteAsync(host, ["ctr", "tasks", "list"], ct)).OrThrow().Lines.Skip(1).Select(line => ContainerRow.Parse(host, line))]
        : await ContainerRow.ListAsync(HostOf(host), ct);

    /// <summary>What containerd runs on all hosts.</summary>
    public async Task<IReadOnlyList<ContainerRow>> ContainersAsync(CancellationToken ct) =>
        [.. (await Task.WhenAll(Hosts.Select(host => ContainersAsync(host, ct)))).SelectMany(rows => rows)];

    /// <summary>What all hosts keep on disk, with the logs of their daemons.</summary>
    public string StateDirectory => $"/var/lib/cluster-lab/{name}";

    /// <summary>What all hosts keep while they run: sockets, namespaces, and the files in memory of their tasks.</summary>
    public string RunDirectory => $"/run/cluster-lab/{name}";

    /// <summary>Where the host's daemon serves Docker's API.</summary>
    public string DockerSocketOf(string host) => $"{RunDirectory}/{host}/docker.sock";

    /// <summary>Runs <c>cluster</c> on a host with a line on its standard input.</summary>
    public async Task<CommandResult> ClusterWithInputAsync(string host, string input, IEnumerable<string> arguments, CancellationToken ct) =>
        await ClusterWithInputAsync(host, Encoding.UTF8.GetBytes(input + "\n"), arguments, ct);

    public async Task<CommandResult> ClusterWithInputAsync(
        string host, ReadOnlyMemory<byte> input, IEnumerable<string> arguments, CancellationToken ct) =>
        await ExecuteAsync(host, ["cluster", .. arguments], input, ct);

    /// <summary>Removes a secret as soon as the last task that uses it has ended.</summary>
    public async Task RemoveSecretAsync(string secret, CancellationToken ct) =>
        await Eventually.HoldsAsync($"nothing uses the secret {secret}", Eventually.Patience, async token =>
        {
            var removed = await ClusterAsync(["secret", "rm", secret], token);
            return removed.ExitCode == 0 ? null : removed.Errors;
        }, ct);

    /// <summary>A page as the machine beside the hosts gets it from a port of a host.</summary>
    public async Task<CommandResult> FetchAsync(string host, int port, CancellationToken ct) =>
        await ExecuteAsync("lan", ["curl", "-sS", "--max-time", "30", $"http://{HostInUrl(host)}:{Text(port)}/"], ct);

    /// <summary>Waits until there is an answer: a node opens the port a moment after the task runs.</summary>
    public async Task AnswersAsync(string host, int port, CancellationToken ct) =>
        await Eventually.HoldsAsync($"port {Text(port)} of {host} answers", Eventually.Patience, async token =>
        {
            var page = await FetchAsync(host, port, token);
            return page.ExitCode == 0 ? null : page.Errors;
        }, ct);

    /// <summary>The manager's own socket, for calls without a process for each.</summary>
    public ManagerConnection Connect(string manager) => new($"{RunDirectory}/{manager}/clusterd.sock", manager);

    /// <summary>Whether its hosts are machines, with files and sockets of their own.</summary>
    public bool HasMachines => File.Exists(StateDirectory + "/machines");

    public bool HasOnlyIpv6 => File.Exists(StateDirectory + "/ipv6");

    /// <summary>The host's address as it stands before a port.</summary>
    public string HostInUrl(string host) => HasOnlyIpv6 ? $"[{Ipv6AddressOf(host)}]" : AddressOf(host);

    public static string Ipv6AddressOf(string host) => "fd00:99::" + AddressOf(host).Split('.')[^1];

    public LabHost HostOf(string host) => new(name, host);

    /// <summary>The network namespace of the machine beside the hosts.</summary>
    public string LanNamespace => NamespaceOf("switch");

    /// <summary>The network namespace of a host.</summary>
    public string NamespaceOf(string host) => HostOf(host).NetworkFile;

    /// <summary>The host's clusterd and containerd.</summary>
    public IReadOnlyList<HostProcess> Processes(string host) => HostProcess.List(name, host);

    /// <summary>The host's address, as deploy/lab gives them.</summary>
    public static string AddressOf(string host) =>
        $"10.99.0.{Text((host[0] == 'm' ? 10 : 20) + int.Parse(host.AsSpan(1), CultureInfo.InvariantCulture))}";

    /// <summary>A Compose file of deploy/stacks.</summary>
    public static string StackFile(string file) => Path.Combine(Path.GetDirectoryName(Script)!, "stacks", file);

    /// <summary>The file of somebody who may do everything, made when it is first needed.</summary>
    private async Task<string> IdentityAsync(CancellationToken ct)
    {
        var file = Path.Combine(StateDirectory, "tests.pem");
        if (!File.Exists(file))
        {
            string[] issue = ["sh", "-c", "cluster cert issue tests --role administrator --output /tmp/tests.pem >&2 && cat /tmp/tests.pem"];
            await File.WriteAllTextAsync(file, (await ExecuteAsync(Managers[0], issue, ct)).OrThrow().Output, ct);
        }

        return file;
    }

    private static IReadOnlyList<string> Names(char kind, int count) => [.. Enumerable.Range(1, count).Select(i => kind + Text(i))];

    private static string Text(int value) => value.ToString(CultureInfo.InvariantCulture);

    private static string FindScript()
    {
        for (var directory = AppContext.BaseDirectory; directory is not null; directory = Path.GetDirectoryName(directory))
        {
            var script = Path.Combine(directory, "deploy", "lab");
            if (File.Exists(script))
            {
                return script;
            }
        }

        throw new InvalidOperationException($"deploy/lab is in no directory above {AppContext.BaseDirectory}: run the tests from a clone");
    }
}
