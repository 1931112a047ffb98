using System.Text.Json.Nodes;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;

namespace Cluster.LabTests.Problems;

/// <summary>Causes and repairs faults in a lab of three managers. The faulty services run on m1, which is never lost.</summary>
internal sealed class FaultyCluster(Lab lab, CancellationToken ct) : IAsyncDisposable
{
    private const string OnFirst = "--constraint node.hostname==m1";
    private const string Sleep = "trap exit TERM; busybox sleep 100000 & wait";
    private const string Fail = "echo it went wrong; exit 3";
    private const string Copies = "volume-label=cluster.copies=3,volume-label=cluster.copies.every=2s";
    private const string Job = "--mode replicated-job --restart-condition none";

    /// <summary>Fills a buffer of 48 MiB, and then blocks.</summary>
    private const string Hungry =
        "busybox mkfifo /dev/shm/pipe; exec 3<>/dev/shm/pipe; exec busybox dd if=/dev/zero of=/dev/shm/pipe bs=48M";

    private static readonly string Site = NginxScript.Of(
        "server { listen 80; location / { return 200; } location /broken { return 500; } }",
        before: "echo serving"
    );

    private readonly CancellationTokenSource _leaving = CancellationTokenSource.CreateLinkedTokenSource(ct);
    private volatile string _visitedPath = "broken";
    private Task _visitor = Task.CompletedTask;
    private string _cutOff = "";
    private string _leader = "";

    private string AgentDirectory => $"{lab.StateDirectory}/m2/agent";

    private string ReplicaDirectory => $"{lab.StateDirectory}/m2/volumes/.pool/snapshots/files";

    public async Task RunAsync(string command) => (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow();

    /// <summary>Causes each problem that needs no dead node.</summary>
    public async Task ProvokeAsync()
    {
        await FillDiskAsync();
        await RunAsync("node update --problem-overdue-after 10s");
        await CreateAsync("files", $"{OnFirst} --mount source=files,target=/data,{Copies}", Sleep);
        await ShowsAsync("volume ls", "3/3");
        await ShellAsync($"mount --bind -o ro {ReplicaDirectory} {ReplicaDirectory}");

        await CutOffAManagerAsync(await QuorumState.LeaderAsync(lab, "m1", ct));

        // Nothing listens on that port of the lab's own network.
        await RunAsync($"route config --acme https://{Lab.LanAddress}:1/directory");
        const string Nightly = $"--detach {OnFirst} {Job} --label cluster.backup.volume=files --schedule";
        await Task.WhenAll(
            CreateAsync("crashes", $"--detach {OnFirst} --restart-delay 1s", Fail),
            CreateAsync("hungry", $"--detach {OnFirst} --limit-memory 32m --stop-grace-period 1s", Hungry),
            CreateAsync("homeless", "--detach --constraint node.labels.home==yes", Sleep),
            CreateAsync("report", $"--detach {OnFirst} {Job}", $"[ \"$FIXED\" ] && exit; {Fail}"),
            CreateAsync("backup-typo", $"{Nightly} @yearly", $"[ \"$FIXED\" ] && exit; {Fail}", then: "--force"),
            CreateAsync("backup-hangs", $"{Nightly} */5~*~*~*~*~*", Sleep),
            CreateAsync(
                "release",
                $"{OnFirst} --update-failure-action rollback --update-monitor 1m",
                $"[ \"$BAD\" ] && exit 1; {Sleep}",
                then: "--env-add BAD=1"
            ),
            OpenSiteAsync()
        );
    }

    /// <summary>Ends the cut between the managers. On a busy machine, one that reaches both may take the lead before.</summary>
    public async Task HealOnceReportedAsync(Func<bool> isReported)
    {
        await Eventually.HoldsAsync(
            "the risk to the quorum is reported",
            Eventually.Patience,
            async token =>
            {
                string third = lab.Managers.Single(manager => manager != _leader && manager != _cutOff);
                string leader = await QuorumState.LeaderAsync(lab, third, token);
                if (isReported())
                {
                    return null;
                }

                if (leader == third)
                {
                    await HealAsync();
                    await CutOffAManagerAsync(leader);
                }

                return $"{leader} leads, and {_leader} is cut off from {_cutOff}";
            },
            ct
        );
        await HealAsync();
    }

    /// <param name="moreMemory">The command that the alert about the memory kill has named.</param>
    public async Task RepairAsync(string moreMemory)
    {
        _visitedPath = "";
        await ShellAsync($"rm {AgentDirectory}/filler; umount --lazy {ReplicaDirectory}");
        await Task.WhenAll(
            ShellAsync(moreMemory),
            RunAsync("route config --acme off"),
            RunAsync("node update --label-add home=yes m1"),
            RunAsync("service rm crashes backup-hangs"),
            RunAsync("service update --detach --env-add FIXED=1 report"),
            RunAsync("service update --detach --env-add FIXED=1 --force backup-typo"),
            RunAsync("service update --detach --update-monitor 1s --env-add GOOD=1 release")
        );
    }

    /// <summary>Gives a node 20 tasks that can run nowhere else, and the primary of a volume that can fail over.</summary>
    public async Task FillAsync(string node)
    {
        await RunAsync($"node update --label-add db=yes {node}");
        await Task.WhenAll(
            CreateAsync("many", $"--replicas 20 --constraint node.hostname=={node}", Sleep),
            CreateAsync("db", $"--constraint node.labels.db==yes --mount source=db,target=/data,{Copies}", Sleep)
        );
        await RunAsync("node update --label-add db=yes m1");
        await ShowsAsync("volume inspect --format {{.CurrentCopies}} db", "3");
        await RunAsync("node update --volume-failover-timeout 15s");
    }

    public async Task DeployAndScaleAsync()
    {
        await RunAsync("service rm --wait files db");
        await Task.WhenAll(
            RunAsync("service update --env-add RELEASE=2 --update-monitor 1s site"),
            RunAsync("service update --env-add RELEASE=2 --update-monitor 1s --update-parallelism 0 many"),
            RunAsync("service scale release=0 homeless=3")
        );
    }

    /// <summary>Drains and reboots two nodes by hand. The second stays off until it counts as down.</summary>
    public async Task RebootInTurnAsync()
    {
        foreach (string node in new[] { "m2", "m3" })
        {
            await RunAsync($"node update --availability drain {node}");
            if (node == "m3")
            {
                await lab.KillAllAsync(node, ct);
                await ShowsAsync("status", $"EXPECTED  node {node} is down");
            }

            await lab.RebootAsync(node, ct);
            await QuorumState.IsWholeAsync(lab, ct);
            await RunAsync($"node update --availability active {node}");
        }
    }

    public Task WaitUntilWellAsync() =>
        Eventually.HoldsAsync(
            "nothing is wrong, expected or unknown",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(["status", "--format", "json"], token);
                JsonNode? status = result.Output.Length > 0 ? JsonNode.Parse(result.Output) : null;
                bool isWell =
                    status?["Unknowns"]!.AsArray().Count == 0
                    && status["Problems"]!.AsArray().All(static problem => (string?)problem!["Kind"] == "high-cpu");
                return isWell ? null : result.Output + result.Errors;
            },
            ct
        );

    public Task ShowsAsync(string command, params string[] texts) =>
        Eventually.HoldsAsync(
            $"'cluster {command}' shows: {string.Join("; ", texts)}",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(command.Split(' '), token);
                return texts.All(text => result.Output.Contains(text, StringComparison.Ordinal))
                    ? null
                    : result.Output + result.Errors;
            },
            ct
        );

    public async ValueTask DisposeAsync()
    {
        await _leaving.CancelAsync();
        await _visitor.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _leaving.Dispose();
    }

    /// <summary>Moves the agent's directory of m2, whose file system the node measures, to a small disk, and fills that to 92%.</summary>
    private async Task FillDiskAsync()
    {
        await lab.KillDaemonAsync("m2", ct);
        await ShellAsync(
            $"""
            mv {AgentDirectory} {AgentDirectory}.old
            mkdir {AgentDirectory}
            mount -t tmpfs -o size=100m,mode=700 none {AgentDirectory}
            cp -a {AgentDirectory}.old/. {AgentDirectory}
            head -c 92M /dev/zero >{AgentDirectory}/filler
            """
        );
        await lab.StartAsync("m2", ct);
        await QuorumState.IsWholeAsync(lab, ct);
    }

    /// <summary>
    /// Resets TCP connections, and lets the rest pass. Lost probes would also raise broken-path, and an agent that gets
    /// no response from the leader gives up only when its node is about to be marked as down.
    /// </summary>
    private async Task CutOffAManagerAsync(string leader)
    {
        _leader = leader;
        _cutOff = leader == "m3" ? "m2" : "m3";
        string address = Lab.AddressOf(leader);
        await ChangeFirewallAsync(
            $$"""
            add table ip fault
            add chain ip fault input { type filter hook input priority 0; }
            add chain ip fault output { type filter hook output priority 0; }
            add rule ip fault input ip saddr {{address}} tcp flags & rst == 0 reject with tcp reset
            add rule ip fault output ip daddr {{address}} tcp flags & rst == 0 reject with tcp reset
            """
        );
    }

    private Task HealAsync() => ChangeFirewallAsync("delete table ip fault");

    private async Task ChangeFirewallAsync(string rules) =>
        (await lab.ExecuteAsync(_cutOff, ["nft", rules], ct)).OrThrow();

    private async Task OpenSiteAsync()
    {
        await CreateAsync(
            "site",
            $"{OnFirst} --route site.test,tls=off --route secure.test",
            Site,
            image: "lab/nginx:1"
        );
        _visitor = VisitAsync(_leaving.Token);
    }

    /// <summary>A small site: one request every few seconds.</summary>
    private async Task VisitAsync(CancellationToken leaving)
    {
        while (true)
        {
            string url = $"http://{Lab.AddressOf("m1")}/{_visitedPath}";
            await lab.ExecuteAsync("lan", ["curl", "-s", "--max-time", "10", "-H", "Host: site.test", url], leaving);
            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, leaving);
        }
    }

    /// <param name="name">The service's name.</param>
    /// <param name="flags">Separated by spaces. A tilde stands for a space within a value.</param>
    /// <param name="script">What its tasks run.</param>
    /// <param name="then">The flags of an update that follows, or null.</param>
    /// <param name="image">An image with a shell.</param>
    private async Task CreateAsync(
        string name,
        string flags,
        string script,
        string? then = null,
        string image = "lab/web:1"
    )
    {
        IEnumerable<string> options = flags.Split(' ').Select(static word => word.Replace('~', ' '));
        string[] create =
        [
            "service",
            "create",
            "--name",
            name,
            .. options,
            "--entrypoint",
            "/bin/sh",
            image,
            "-c",
            script,
        ];
        (await lab.ClusterAsync(create, ct)).OrThrow();
        if (then is not null)
        {
            await RunAsync($"service update --detach {then} {name}");
        }
    }

    private async Task ShellAsync(string script) => (await lab.ExecuteAsync("m1", ["sh", "-ec", script], ct)).OrThrow();
}
