using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Scopes;

/// <summary>Stored teams on real nodes: their firewall, their quotas, their names and their Git sources.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class TeamTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const int DashboardPort = 2379;
    private const int PublishedPort = 8187;

    /// <summary>An address of the manager that the cluster does not use.</summary>
    private const string SecondAddress = "10.99.0.111";

    private Lab _lab = null!;
    private CancellationToken _ct;

    [Fact]
    public Task Containers_and_builds_reach_the_ports_of_nodes_only_with_a_grant() =>
        AsTeamAsync("fen", ["--grant", $"port:{PublishedPort}"], async team =>
        {
            await team.OkAsync(
                "cluster",
                "service",
                "create",
                "--name=fen_web",
                "--constraint=node.hostname==w1",
                $"--publish={PublishedPort}:80",
                "lab/web:1"
            );
            string manager = Lab.AddressOf("m1");
            await ChangeSecondAddressAsync("add");
            string[] closed =
            [
                $"{manager} 2377",
                $"{SecondAddress} 2377",
                $"{manager} {DashboardPort}",
                $"{Lab.AddressOf("w1")} {DashboardPort}",
            ];
            await _lab.AnswersAsync("m1", PublishedPort, _ct);
            await ReachesAsync([$"{manager} {PublishedPort}", $"{Lab.AddressOf("w1")} {PublishedPort}"], isOpen: true);
            await ReachesAsync(closed, isOpen: false);
            string rules = (await _lab.ExecuteAsync("w1", ["nft", "list", "table", "inet", "cluster_teams"], _ct))
                .OrThrow()
                .Output;
            Assert.Contains("ip daddr 169.254.0.0/16 reject", rules, StringComparison.Ordinal);
            Assert.Matches("ip6 daddr .*fd00:99::11.* reject", rules);

            await team.WriteAsync("image/Dockerfile", $"FROM lab/web:1\nRUN nc {manager} {DashboardPort} -e true\n");
            string[] build = ["cluster", "image", "build", "-t", "fen-probe:1", team.PathOf("image")];
            await team.IsRefusedAsync("non-zero code", build);

            await _lab.KillDaemonAsync("w1", _ct);
            await _lab.StartAsync("w1", _ct);
            await ReachesAsync([$"{manager} {PublishedPort}"], isOpen: true);
            await ReachesAsync(closed, isOpen: false);

            await AdminAsync("auth", "team", "update", "fen", "--grant-add", "node-access");
            await ReachesAsync(closed, isOpen: true);
            await team.OkAsync(build);
            await AdminAsync("auth", "team", "update", "fen", "--grant-rm", "node-access");
            await ReachesAsync(closed, isOpen: false);
            await AdminAsync("image", "rm", "fen-probe:1");
            await ChangeSecondAddressAsync("delete");
        });

    [Fact]
    public Task Every_client_is_refused_above_the_quota() => AsTeamAsync("quo", ["--quota", "tasks=2"], async team =>
        {
            const string Refusal = "team quo has the quota tasks=2, and uses 2";
            string file = await team.WriteAsync(
                "quo.yml",
                "services: {web: {image: 'lab/web:1', deploy: {replicas: 2}}}"
            );
            await team.OkAsync("cluster", "stack", "deploy", "-c", file, "quo");

            await team.IsRefusedAsync(Refusal, "cluster", "service", "scale", "quo_web=3");
            await team.IsRefusedAsync(Refusal, "docker", "service", "scale", "quo_web=3");
            await team.IsRefusedAsync(Refusal, "docker", "service", "create", "--name=quo_more", "lab/web:1");
            await team.IsRefusedAsync(Refusal, "cluster", "service", "run", "quo_web", "true");
            await InBrowserAsync(team, async (browser, address) =>
            {
                await browser.VisitAsync($"{address}#/stacks", "2 / 2", _ct);
                string answer = await browser.RunAsync(
                    """
                    const body = JSON.stringify({service: 'quo_web', replicas: '3'});
                    return fetch('scale', {method: 'POST', headers: {'Content-Type': 'application/json'}, body}).then(one => one.text());
                    """,
                    _ct
                );
                Assert.Contains(Refusal, answer, StringComparison.Ordinal);
                await browser.VisitAsync($"{address}#/nodes", "not shown to your team", _ct);
                await browser.VisitAsync($"{address}#/alerts", "Your team has no receivers", _ct);
            });

            Assert.Equal(
                "quo_web 2/2",
                await team.OkAsync("cluster", "service", "ls", "--format", "{{.Name}} {{.Replicas}}")
            );
        });

    [Fact]
    public Task A_short_name_on_a_shared_network_takes_no_connections_of_other_stacks() =>
        AsTeamAsync("sho", ["--grant", "network:sho-shared"], async team =>
        {
            static string FileOf(params string[] services) =>
                $"services: {{{string.Join(", ", services.Select(static name => $"{name}: {{image: 'lab/web:1', networks: [n]}}"))}}}\n"
                + "networks: {n: {external: true, name: sho-shared}}";
            await AdminAsync("network", "create", "sho-shared");
            (
                await _lab.ClusterWithInputAsync("m1", FileOf("db"), ["stack", "deploy", "-c", "-", "base"], _ct)
            ).OrThrow();
            (
                await _lab.ClusterWithInputAsync("m1", FileOf("app"), ["stack", "deploy", "-c", "-", "news"], _ct)
            ).OrThrow();
            await team.OkAsync(
                "cluster",
                "stack",
                "deploy",
                "-c",
                await team.WriteAsync("sho.yml", FileOf("db", "app")),
                "sho"
            );

            await Eventually.HoldsAsync(
                "sho_db resolves",
                Eventually.Patience,
                async _ => await ResolveAsync("news", "sho_db") == "" ? "no" : null,
                _ct
            );
            Assert.Equal(await ResolveAsync("news", "base_db"), await ResolveAsync("news", "db"));
            Assert.Equal(await ResolveAsync("news", "sho_db"), await ResolveAsync("sho", "db"));

            await AdminAsync("stack", "rm", "sho", "base", "news");
            await AdminAsync("network", "rm", "sho-shared");

            Task<string> ResolveAsync(string stack, string name) =>
                AdminAsync(
                    "exec",
                    $"{stack}_app.1",
                    "sh",
                    "-c",
                    $"nslookup -type=a {name} | awk '/^Address: / {{print $2}}'"
                );
        });

    [Fact]
    public Task A_source_from_the_dashboard_syncs_after_its_author_has_logged_out() =>
        AsTeamAsync("gi", [], async team =>
        {
            await CommitAsync(
                team,
                "git init -q -b main . && printf 'services:\\n  web: {image: lab/web:1}\\n' >c.yml"
            );
            using NamespaceThread machine = await NamespaceThread.StartAsync("git", _lab.LanNamespace);
            string serve =
                $"exec $(git --exec-path)/git-daemon --verbose --listen={Lab.LanAddress} --export-all --base-path={team.PathOf("")} 2>&1";
            await using RunningProgram server = await RunningProgram.StartAsync(
                machine,
                "sh",
                ["-c", serve],
                "Ready",
                _ct
            );
            string url = $"git://{Lab.LanAddress}/repo";

            await InBrowserAsync(team, async (browser, address) =>
            {
                await browser.VisitAsync($"{address}#/stacks", "Limited to the stacks gi", _ct);
                await browser.ClickAsync("//button[.='Follow Git']", _ct);
                await browser.TypeAsync("//dialog//input[@name='stack']", "gi", _ct);
                await browser.TypeAsync("//dialog//input[@name='url']", url, _ct);
                await browser.TypeAsync("//dialog//input[@name='files']", "c.yml", _ct);
                await browser.ClickAsync("//dialog//button[.='Save']", _ct);
                await browser.ShowsAsync("in sync", _ct);
                await browser.ShowsAsync("team gi", _ct);

                await browser.ClickAsync("//button[.='Pause syncing']", _ct);
                await browser.ShowsAsync("on request", _ct);
                await CommitAsync(team, "echo '  second: {image: lab/web:1}' >>c.yml");
                await browser.ClickAsync("//button[.='Resume syncing']", _ct);
                await browser.ClickAsync("//dialog//button[.='Resume syncing']", _ct);
                await browser.ShowsAsync("gi_second", _ct);
                await browser.ShowsAsync("in sync", _ct);
            });

            string[] follow = ["stack", "deploy", "--git", url, "-c", "c.yml", "gi"];
            await team.OkAsync(
                "cluster",
                "login",
                "--name=person",
                await AdminAsync("auth", "link", "create", "gina", "--role=operator", "--team=gi")
            );
            await team.OkAsync(["cluster", .. follow]);
            await team.OkAsync("cluster", "logout");
            await CommitAsync(team, "echo '  third: {image: lab/web:1}' >>c.yml");
            await AdminAsync("stack", "git", "sync", "gi");
            Assert.Single(await _lab.TasksAsync("gi_third", _ct));

            await CommitAsync(team, "echo '  fourth: {image: lab/web:1, ports: [8188:80]}' >>c.yml");
            CommandResult repeated = await _lab.ClusterAsync(follow, _ct);
            Assert.Contains("--grant port:8188", repeated.Errors, StringComparison.Ordinal);
            Assert.Equal("team gi", await AdminAsync("stack", "git", "status", "--format", "{{.Rights}}", "gi"));
        });

    /// <summary>Runs the test for a team with the stack of its name, and removes both.</summary>
    private Task AsTeamAsync(string name, string[] flags, Func<CiMachine, Task> test) =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            (_lab, _ct) = (lab, ct);
            await AdminAsync(["auth", "team", "create", name, "--grant", "image:lab/web", .. flags]);
            using CiMachine team = new(lab, ct);
            await team.LogInAsync($"{name}-ci", "--team", name);
            await test(team);
            if ((await AdminAsync("stack", "ls", "--format", "{{.Name}}")).Split('\n').Contains(name))
            {
                await AdminAsync("stack", "rm", name);
            }

            await AdminAsync("cert", "revoke", $"{name}-ci");
            await AdminAsync("auth", "team", "rm", name);
        });

    private async Task InBrowserAsync(CiMachine team, Func<Browser, string, Task> use)
    {
        using NamespaceThread machine = await NamespaceThread.StartAsync("browser", "/proc/self/ns/net");
        string[] serve =
        [
            "--name",
            _lab.Name,
            "exec",
            "m1",
            "cluster",
            "--identity",
            team.PathOf("identity.pem"),
            "dashboard",
        ];
        await using RunningProgram dashboard = await RunningProgram.StartAsync(
            machine,
            Lab.Script,
            serve,
            "http://",
            _ct
        );
        await using Browser browser = await Browser.StartAsync(machine, _ct);
        await use(browser, dashboard.Greeting);
    }

    private static Task CommitAsync(CiMachine team, string script) =>
        team.OkAsync(
            "sh",
            "-ec",
            $"mkdir -p {team.PathOf("repo")}; cd {team.PathOf("repo")}; {script}; "
                + "git add -A; git -c user.name=test -c user.email=test@localhost commit -qm 'A change'"
        );

    /// <param name="targets">Each is an address and a port.</param>
    private Task ReachesAsync(string[] targets, bool isOpen)
    {
        string script = string.Concat(
            targets.Select(static target => $"nc -w 20 {target} -e true && echo open || echo closed; ")
        );
        string expected = string.Join('\n', targets.Select(_ => isOpen ? "open" : "closed"));
        return Eventually.HoldsAsync(
            $"{string.Join(", ", targets)}: {expected}",
            Eventually.Patience,
            FindLackAsync,
            _ct
        );

        async Task<string?> FindLackAsync(CancellationToken ct)
        {
            CommandResult result = await _lab.ClusterAsync(["exec", "fen_web.1", "sh", "-c", script], ct);
            return result.Output == expected ? null : result.Output + result.Errors;
        }
    }

    private async Task ChangeSecondAddressAsync(string verb) =>
        (await _lab.ExecuteAsync("m1", ["ip", "address", verb, $"{SecondAddress}/24", "dev", "eth0"], _ct)).OrThrow();

    private async Task<string> AdminAsync(params string[] arguments) =>
        (await _lab.ClusterAsync(arguments, _ct)).OrThrow().Output;
}
