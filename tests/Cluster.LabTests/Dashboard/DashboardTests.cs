using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Dashboard;

/// <summary>An operator and a reader use a manager's dashboard over TLS, each with a certificate in Chromium.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed partial class DashboardTests(SmallLabFixture fixture, ITestOutputHelper output) : IDisposable
{
    private const string Stack = "paged", Service = "paged_web", Secret = "swordfish";

    internal const string EverythingRuns = "All services are healthy";

    /// <summary>It is one line, because the editor indents new lines by itself.</summary>
    private const string Compose = """
        {services: {web: {image: 'lab/web:1', secrets: [key], deploy: {replicas: 2,
        placement: {constraints: [node.role==worker]}, update_config: {monitor: 1s}, rollback_config: {monitor: 1s}}}},
        secrets: {key: {environment: KEY}}}
        """;

    private readonly string _homes = Directory.CreateTempSubdirectory("dashboard-").FullName;

    [Fact]
    [Trait("Suite", "smoke")]
    public async Task An_operator_does_everything_and_a_reader_only_looks() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        using var place = await NamespaceThread.StartAsync("dashboard", lab.LanNamespace);
        await using (var browser = await OpenAsync(lab, place, "olga", "operator", ct))
        {
            await DeployAsync(browser, ct);
            await SearchLogsAsync(browser, ct);
            await UseShellAsync(browser, ct);
            await LoseAndDrainNodesAsync(lab, browser, ct);
            await ChangeAndRollBackAsync(browser, ct);
        }

        await using (var browser = await OpenAsync(lab, place, "ada", "reader", ct))
        {
            await LookAsync(browser, ct);
        }

        (await lab.ClusterAsync(["stack", "rm", Stack], ct)).OrThrow();
    }, more: TimeSpan.FromMinutes(20));

    [Fact]
    public async Task Scaling_a_service_with_a_local_volume_needs_a_confirmation() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        const string Name = "ledger", Backup = "ledger-backup";
        string onManager = $"--constraint=node.hostname=={lab.Managers[0]}";
        await ClusterAsync($"service create --name {Name} {onManager} --mount source={Name},target=/data lab/web:1");
        await ClusterAsync($"service create --name {Backup} --mode replicated-job --schedule @yearly --restart-condition none "
            + $"--label cluster.backup.volume={Name} --entrypoint true lab/web:1");
        await ClusterAsync($"service update --force {Backup}");
        using var place = await NamespaceThread.StartAsync("dashboard", lab.LanNamespace);
        await using (var browser = await OpenAsync(lab, place, "ivan", "operator", ct))
        {
            await OpenAsync(browser, "Volumes", name: null, ct);
            await browser.HasAsync($"//tr[contains(., '{Name}')]//a[@title='{Backup}']/time", ct);

            await OpenAsync(browser, "Services", Name, ct);
            await browser.TypeAsync("//input[@name='replicas']", "2", ct);
            await browser.ActAsync(["//main//button[.='Scale']"], $"//dialog[contains(., 'The data in {Name} will split')]", ct);
            Assert.Single(await lab.TasksAsync(Name, ct));
            await browser.ClickAsync("//dialog//button[.='Cancel']", ct);
            await ConfirmAsync(browser, "Scale", "//*[@class='meter tasks'][.='2/2']", ct);
        }

        await ClusterAsync($"service rm --wait {Name} {Backup}");
        await ClusterAsync($"volume rm {Name}");

        async Task ClusterAsync(string command) => (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow();
    });

    [Fact]
    public async Task An_administrator_manages_receivers_and_silences() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        using var place = await NamespaceThread.StartAsync("dashboard", lab.LanNamespace);
        await using var browser = await OpenAsync(lab, place, "alma", "administrator", ct);
        await Alerts.AlertsPageTour.RunAsync(lab, browser, ct);
    });

    [Fact]
    public async Task An_operator_manages_secrets_labels_and_backups() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        const string Name = "journal", Done = "//dialog//*[@role='status'][.='Done.']";
        var manager = lab.Managers[0];
        var repository = Directory.CreateDirectory(Path.Combine(_homes, "repository")).FullName;
        using var place = await NamespaceThread.StartAsync("dashboard", lab.LanNamespace);
        await using (var browser = await OpenAsync(lab, place, "vera", "operator", ct))
        {
            await OpenAsync(browser, "Nodes", manager, ct);
            await SubmitAsync(browser, "//main//button[.='Edit labels']", [("labels", "journal=yes")], "//code[.='journal=yes']");

            await OpenAsync(browser, "Secrets and configs", name: null, ct);
            var row = $"//tr[td[.='{Name}']]";
            await SubmitAsync(browser, "//button[.='Create a secret']", [("name", Name), ("content", "first")], row);
            await SubmitAsync(browser, $"{row}//button[.='Update']", [("content", "sécond\nline")], $"{row}/td[.='2']");
            await ClusterAsync($"service create --name {Name} --constraint node.labels.journal==yes --secret {Name} "
                + $"--mount source={Name},target=/data lab/web:1");
            Assert.Equal("sécond\nline", await ShellAsync($"cat /run/secrets/{Name}"));

            await ShellAsync("echo good >/data/rows");
            await ClusterAsync($"volume backup create --to {repository} --secret {Name} --schedule @yearly {Name}");
            await OpenAsync(browser, "Volumes", Name, ct);
            await browser.ClickAsync("//button[.='Back up now']", ct);
            await CloseWhenDoneAsync(browser);
            await ShellAsync("echo bad >/data/rows");
            await browser.ClickAsync("//button[.='Show backups']", ct);
            await RestoreAsync(browser, "//section[header/h2[.='Backups']]");
            Assert.Equal("good", await ShellAsync("cat /data/rows"));

            await RestoreAsync(browser, "//tr[contains(., 'before-restore')]");
            Assert.Equal("bad", await ShellAsync("cat /data/rows"));
            await Eventually.HoldsAsync("the commands ran as the dashboard's user", Eventually.Patience, async _ =>
            {
                var trail = await ClusterAsync("audit --user vera --kind exec");
                return trail.Contains(Name, StringComparison.Ordinal) ? null : trail;
            }, ct);

            await ClusterAsync($"service rm --wait {Name} backup-{Name}");
            await OpenAsync(browser, "Volumes", name: null, ct);
            await browser.HasAsync("//body[not(.//dialog)]", ct);
            await OpenAsync(browser, "Volumes", Name, ct);
            await browser.ActAsync(["//header//button[.='Remove']", "//dialog//button[.='Remove']"], Done, ct);
            Assert.DoesNotContain(Name, await ClusterAsync("volume ls --quiet"), StringComparison.Ordinal);
            await CloseWhenDoneAsync(browser);
            await OpenAsync(browser, "Secrets and configs", name: null, ct);
            await browser.ActAsync([$"{row}//button[.='Remove']", "//dialog//button[.='Remove']"], $"//main[not(.{row})]", ct);
        }

        await ClusterAsync($"node update --label-rm journal {manager}");

        async Task<string> ClusterAsync(string command) => (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow().Output;

        async Task<string> ShellAsync(string script) =>
            (await lab.ClusterAsync(["exec", $"{Name}.1", "sh", "-c", script], ct)).OrThrow().Output.Trim();

        async Task SubmitAsync(Browser browser, string button, (string Name, string Text)[] fields, string result)
        {
            await browser.ClickAsync(button, ct);
            foreach (var (name, text) in fields) await browser.TypeAsync($"//dialog//*[@name='{name}']", text, ct);
            await browser.ActAsync(["//dialog//button[contains(@class, 'primary')]"], result, ct);
        }

        async Task RestoreAsync(Browser browser, string within)
        {
            await browser.ClickAsync($"{within}//button[.='Restore']", ct);
            await browser.ClickAsync("//dialog//button[.='Restore']", ct);
            await CloseWhenDoneAsync(browser);
        }

        async Task CloseWhenDoneAsync(Browser browser)
        {
            await browser.HasAsync(Done, ct);
            await browser.ClickAsync("//dialog//button[.='Close']", ct);
        }
    }, more: TimeSpan.FromMinutes(10));

    public void Dispose() => Directory.Delete(_homes, recursive: true);

    [Fact]
    public async Task An_administrator_revokes_a_user_and_reads_the_audit_trail() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string leaver = Path.Combine(_homes, "leaver.pem");
        (await lab.ClusterAsync(["cert", "issue", "leaver", "-o", leaver], ct)).OrThrow();
        using var place = await NamespaceThread.StartAsync("dashboard", lab.LanNamespace);
        await using var browser = await OpenAsync(lab, place, "adele", "administrator", ct);
        await OpenAsync(browser, "Identities", name: null, ct);
        await browser.ActAsync(
            ["//tr[td[1]='leaver']//button[.='Revoke user']", "//dialog//button[.='Revoke user']"], "//tr[td[1]='leaver'][td='revoked']", ct);
        Assert.Contains("was revoked", (await lab.ClusterAsync(["--identity", leaver, "node", "ls"], ct)).Errors, StringComparison.Ordinal);
        await browser.HasAsync("//tr[td='adele'][td='identity.revoke'][contains(., 'user leaver')]", ct);
        await browser.ActAsync(
            ["//tr[td[1]='leaver']//button[.='Allow logins']", "//dialog//button[.='Allow logins']"], "//tr[td='identity.unblock']", ct);

        (await lab.ClusterAsync(["cert", "revoke", "adele"], ct)).OrThrow();
        await browser.ShowsAsync("Not connected", ct);
    });

    /// <summary>Does what the manual says: issues a certificate, imports it, and opens the manager's address.</summary>
    private async Task<Browser> OpenAsync(Lab lab, NamespaceThread place, string name, string role,
        CancellationToken ct)
    {
        var home = Path.Combine(_homes, name);
        var store = $"sql:{Directory.CreateDirectory(Path.Combine(home, ".pki", "nssdb")).FullName}";
        var file = Path.Combine(home, "identity.p12");
        var issued = (await lab.ClusterAsync(["cert", "issue", name, "--role", role, "--browser", "-o", file], ct))
            .OrThrow();
        var password = Password().Match(issued.Output + issued.Errors).Groups[1].Value;
        (await lab.ExecuteAsync("lan", ["certutil", "-N", "--empty-password", "-d", store], ct)).OrThrow();
        (await lab.ExecuteAsync("lan", ["pk12util", "-i", file, "-W", password, "-d", store], ct)).OrThrow();

        var browser = await Browser.StartAsync(place, ct, home);
        try
        {
            await browser.VisitAsync($"https://{Lab.AddressOf(lab.Managers[0])}:2379/", $"{name} · {role}", ct);
            return browser;
        }
        catch
        {
            await browser.DisposeAsync();
            throw;
        }
    }

    private static async Task DeployAsync(Browser browser, CancellationToken ct)
    {
        await browser.ShowsAsync(EverythingRuns, ct);
        await browser.ClickAsync("//a[.='Deploy a stack']", ct);
        await browser.TypeAsync("//input[@name='stack']", Stack, ct);
        await browser.TypeAsync("//textarea[@name='compose']", Compose.ReplaceLineEndings(" "), ct);
        await browser.ShowsAsync("the variable KEY is not set", ct);
        await browser.TypeAsync("//textarea[@name='variables']", $"KEY={Secret}", ct);
        await browser.HasAsync(
            $"//*[@class='plan'][@aria-busy='false']//li[contains(., 'create')][contains(., '{Service}')]", ct);

        // A deployment may take effect although its answer is lost. The editor then stays, with nothing to change.
        await browser.ActAsync(
            ["//button[.='Deploy']"], $"//h1[.='{Stack}'] | //*[@id='verdict'][.='No changes']", ct);
        await OpenAsync(browser, "Stacks", Stack, ct);
        await browser.HasAsync($"//tr[.//a[.='{Service}']][contains(., '2/2')]", ct);
    }

    private static async Task SearchLogsAsync(Browser browser, CancellationToken ct)
    {
        await browser.ClickAsync("//nav/a[.='Logs']", ct);
        await browser.TypeAsync("//input[@name='find']", "LISTENS", ct);
        await browser.HasAsync("//*[@role='log']/div[contains(., 'on port 80')]//mark[.='listens']", ct);
        await browser.TypeAsync("//input[@name='find']", "port -absent", ct);
        await browser.HasAsync("//*[@role='log']/div[contains(., 'listens')][count(.//mark)=1]//mark[.='port']", ct);
    }

    private static async Task UseShellAsync(Browser browser, CancellationToken ct)
    {
        await OpenAsync(browser, "Services", Service, ct);
        await browser.ClickAsync("//tr[.//*[.='running']]//a[.='Shell']", ct);
        await Eventually.HoldsAsync("the shell answers", Eventually.Patience, async token =>
        {
            const string Ended = ".//*[@class='shell-end']";
            await browser.ActAsync([], $"//task-shell[contains(., '#')][not({Ended})]", token);
            await browser.PressAsync("//task-shell//textarea", "echo answer=$((6*7))\n", token);
            await browser.HasAsync($"//task-shell[contains(., 'answer=42') or {Ended}]", token);
            var shown = await browser.RunAsync("return document.body.innerText", token);
            return shown.Contains("answer=42", StringComparison.Ordinal) ? null : shown;
        }, ct);
    }

    private static async Task LoseAndDrainNodesAsync(Lab lab, Browser browser, CancellationToken ct)
    {
        var lost = (await lab.TasksAsync(Service, ct)).First(task => lab.Workers.Contains(task.Host)).Host;
        var other = lab.Workers.Single(worker => worker != lost);
        await browser.ClickAsync("//nav//a[@href='#/']", ct);
        await lab.KillDaemonAsync(lost, ct);
        await browser.HasAsync($"//ul[@class='troubles']/li[.//a[.='{lost}']][contains(., 'down for')]", ct);
        await browser.HasAsync(BothTasksOn(other), ct);
        await lab.StartAsync(lost, ct);
        await browser.ShowsAsync(EverythingRuns, ct);

        await browser.ClickAsync("//nav//a[@href='#/nodes']", ct);
        await browser.HasAsync("//section[header/h2[.='Single points of failure']][contains(header, 'checked')]", ct);
        await browser.HasAsync("//section[header/h2[.='Paths between nodes']]//td[@class='peer']", ct);
        await OpenAsync(browser, "Nodes", other, ct);
        await ConfirmAsync(browser, "Drain", $"//strong[.='{other} is drained']", ct);
        await browser.ActAsync(["//button[.='Activate']"], "//button[.='Drain']", ct);
        await browser.ClickAsync("//nav//a[@href='#/']", ct);
        await browser.HasAsync($"//li[header/a[.='{lost}']]//a[@class='chip up'][contains(., '{Service}')]", ct);

        static string BothTasksOn(string node) =>
            $"//li[header/a[.='{node}']]//a[@class='chip up'][contains(., '{Service}×2')]";
    }

    private static async Task ChangeAndRollBackAsync(Browser browser, CancellationToken ct)
    {
        await OpenAsync(browser, "Services", Service, ct);
        await browser.TypeAsync("//input[@name='replicas']", "1", ct);
        await ConfirmAsync(browser, "Scale", "//*[@class='meter tasks'][.='1/1']", ct);

        string[] submit = ["//dialog//button[.='Save']"];
        await browser.ActAsync(["//main//button[.='Edit']"], "//textarea[@name='ports']", ct);
        await browser.TypeAsync("//textarea[@name='ports']", "2377:80", ct);
        await browser.ActAsync(submit, "//dialog[contains(., 'nodes need it themselves')]", ct);
        await browser.TypeAsync("//textarea[@name='ports']", " ", ct);
        await browser.TypeAsync("//textarea[@name='environment']", "MODE=new", ct);
        await browser.ActAsync(submit, "//div[dt='Last update'][contains(., 'completed')]", ct);
        await browser.RunAsync("document.querySelector('dialog')?.close()", ct); // it stays if the answer was lost

        await ConfirmAsync(browser, "Roll back", "//div[dt='Last update'][contains(., 'rolled back')]", ct);
        await browser.ClickAsync("//nav/a[.='History']", ct);
        await browser.HasAsync("//div[dt='Environment']//del[.='MODE=••••••']", ct);
        await browser.ClickAsync("//button[.='Show values']", ct);
        await browser.HasAsync("//li[contains(header, 'olga')]//del[.='MODE=new']", ct);
    }

    /// <summary>
    /// The reader's page offers no change, and the cluster refuses each one that is sent all the same.
    /// </summary>
    private static async Task LookAsync(Browser browser, CancellationToken ct)
    {
        (string Place, string? Name, string Shown)[] pages =
        [
            ("Secrets and configs", null, $"{Stack}_key"), ("Images", null, "lab/web:1"),
            ("Volumes", null, "Local volumes"),
            ("Routes", null, "No routes yet"), ("Nodes", "w1", "CA certificate"), ("Stacks", Stack, "Deployed"),
            ("Services", Service, "Last update"),
        ];
        foreach (var (place, name, shown) in pages)
        {
            await OpenAsync(browser, place, name, ct);
            await browser.ShowsAsync(shown, ct);
            var controls = await browser.RunAsync(
                "return [...document.querySelectorAll('main button, main a')].map(one => one.textContent).join('\\n')", ct);
            Assert.DoesNotMatch("(?m)^(Deploy a stack|Editor|Shell|Scale|Edit|Restart|Roll back|Remove|Drain|Pause)$",
                controls);
            Assert.DoesNotContain(Secret, await browser.RunAsync("return document.body.innerHTML", ct),
                StringComparison.Ordinal);
        }

        await AskAsync(browser, $"(await fetch('export?of={Stack}')).text()", "ada has read-only access", ct);
        var given = $$"""
            {name: '{{Stack}}', text: 'services: {web: {image: "lab/web:1"} }', service: '{{Service}}', node: 'w1', to: 'drain'}
            """;
        foreach (var action in new[] { "deploy", "rollback", "availability", "remove" })
        {
            var refusal = $"(await (await import('./actions.js')).send('{action}', {given})).error";
            await AskAsync(browser, refusal, "ada has read-only access", ct);
        }
    }

    /// <summary>Repeats a request until its answer has the text, because a busy manager may fail to answer.</summary>
    private static async Task AskAsync(Browser browser, string expression, string expected,
        CancellationToken ct)
    {
        await Eventually.HoldsAsync($"{expression} says '{expected}'", Eventually.Patience, async token =>
        {
            var answer = await browser.RunAsync($"return (async () => {expression})().catch(String)", token);
            return answer.Contains(expected, StringComparison.Ordinal) ? null : answer;
        }, ct);
    }

    /// <summary>Opens a list of the navigation, and then an object in it.</summary>
    private static async Task OpenAsync(Browser browser, string place, string? name, CancellationToken ct)
    {
        await browser.ClickAsync($"//nav//a[.='{place}']", ct);
        await browser.HasAsync($"//h1[.='{place}']", ct);
        if (name is null) return;
        await browser.ClickAsync($"//td//a[.='{name}']", ct);
        await browser.HasAsync($"//h1[.='{name}']", ct);
    }

    private static Task ConfirmAsync(Browser browser, string button, string result, CancellationToken ct) =>
        browser.ActAsync([$"//main//button[.='{button}']", $"//dialog//button[.='{button}']"], result, ct);

    [GeneratedRegex(@"its password: (\w+)")]
    private static partial Regex Password();
}
