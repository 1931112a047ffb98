using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Login;

/// <summary>
/// Logins through a real provider, with Chromium and the command line, at the dashboard's route with a certificate from
/// Pebble.
/// </summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class LoginTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task People_and_jobs_log_in_without_a_certificate() =>
        fixture.RunAsync(output, RunAsync, more: TimeSpan.FromMinutes(15));

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string directory = Directory.CreateTempSubdirectory("login-").FullName;
        try
        {
            using NamespaceThread lan = await NamespaceThread.StartAsync("login", lab.LanNamespace);
            await using PebbleServer pebble = new(lab, lan);
            await using OidcProvider provider = new(lab, lan, directory);
            await new LoginStory(lab, lan, pebble, provider, directory).RunAsync(ct);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }
}

/// <summary>The steps of <see cref="LoginTests"/>.</summary>
internal sealed class LoginStory(
    Lab lab,
    NamespaceThread lan,
    PebbleServer pebble,
    OidcProvider provider,
    string directory
)
{
    private const string Host = "cluster.acme.test";
    private const string Site = $"https://{Host}";
    private const string Service = "visited";
    private const string Callback = "/login/corp/callback";
    private const string Shell = "//task-shell//*[contains(@class, 'xterm-rows')]/div";
    private const string ShellEnded = "//task-shell//*[@class='shell-end']";

    private string RootFile => Path.Combine(directory, "root.pem");

    /// <summary>The variables of a user's computer.</summary>
    private string[] Laptop => [$"XDG_CONFIG_HOME={directory}", "CLUSTER_SOCKET="];

    public async Task RunAsync(CancellationToken ct)
    {
        await SetUpAsync(ct);
        await using (
            Browser alice = await Browser.StartAsync(lan, ct, hosts: $"MAP {Host} {Lab.AddressOf(lab.Hosts[1])}")
        )
        await using (
            Browser guest = await Browser.StartAsync(lan, ct, hosts: $"MAP {Host} {Lab.AddressOf(lab.Hosts[2])}")
        )
        {
            await RevokeOneOfTwoShellsAsync(alice, guest, ct);
            await CreateLinkOnThePageAsync(guest, ct);
            await LoseManagerAsync(guest, ct);
            await LogInAsJobAsync(ct);
            await OidcProvider.SignOutAsync(alice, ct);
            await LogInOnTheCommandLineAsync(alice, ct);
        }

        await AdminAsync("auth provider rm corp ci", ct);
        await AdminAsync("cert unblock corp:alice.dev@example.com", ct);
        (
            await lab.ClusterAsync(["route", "config", "--dashboard", "off", "--acme", "off", "--acme-ca", ""], ct)
        ).OrThrow();
        await AdminAsync($"service rm --wait {Service}", ct);
        await lab.RemoveSecretAsync($"site:{Host}", ct);
    }

    /// <summary>Opens another shell if a busy manager has closed this one.</summary>
    private static Task RunInShellAsync(Browser browser, int number, CancellationToken ct) =>
        Eventually.HoldsAsync(
            "the shell runs a command",
            Eventually.Patience,
            async token =>
            {
                await browser.ActAsync([], $"{Shell}[contains(., '#')][not({ShellEnded})]", token);
                await browser.PressAsync("//task-shell//textarea", $"echo result-$(({number} * 2))\n", token);
                await browser.HasAsync($"{Shell}[contains(., 'result-{number * 2}')] | {ShellEnded}", token);
                string shown = await browser.RunAsync("return document.body.innerText", token);
                return shown.Contains($"result-{number * 2}", StringComparison.Ordinal) ? null : shown;
            },
            ct
        );

    private static async Task OpenShellAsync(Browser browser, CancellationToken ct)
    {
        await browser.ClickAsync($"//td//a[.='{Service}']", ct);
        await browser.ClickAsync("//tr[.//*[.='running']]//a[.='Shell']", ct);
        await RunInShellAsync(browser, 21, ct);
    }

    private async Task SetUpAsync(CancellationToken ct)
    {
        await pebble.StartAsync(lab.Hosts[1], ct);
        await provider.StartAsync([Site + Callback, $"http://localhost:8377{Callback}"], ct);
        await AdminAsync($"service create --name {Service} lab/web:1", ct);
        await AdminAsync(
            $"route config --dashboard {Host} --acme {PebbleServer.DirectoryUrl} --acme-ca {pebble.CertificateFile}",
            ct
        );
        string issuer = $"--issuer {OidcProvider.Issuer} --ca-cert {provider.CertificateFile}";
        string people = $"auth provider add corp {issuer} --client-id cluster --client-secret-file - --scope groups";
        (await lab.ClusterWithInputAsync(lab.Managers[0], OidcProvider.ClientSecret, people.Split(' '), ct)).OrThrow();
        await AdminAsync("auth rule add devs --provider corp --group dev --role operator", ct);
        await AdminAsync("auth rule add testers --provider corp --group test --role reader --stack staging*", ct);
        await AdminAsync($"auth provider add ci {issuer} --audience {Site}", ct);
        await AdminAsync("auth rule add shop --provider ci --claim repository=acme/shop --role reader", ct);

        // The visitor has only Pebble's root.
        string root = await pebble.GetRootAsync(ct);
        await File.WriteAllTextAsync(RootFile, root, ct);
        foreach (string host in lab.Hosts)
        {
            using HttpClient visitor = SiteVisitor.Create(lan, host, root);
            await visitor.GetsAsync($"{Site}/.well-known/cluster", ["""200 {"providers":["corp"]"""], ct);
            await visitor.GetsAsync($"http://{Host}/", ["302"], ct);
        }
    }

    private async Task RevokeOneOfTwoShellsAsync(Browser alice, Browser guest, CancellationToken ct)
    {
        await alice.VisitAsync($"{Site}/#/services", "Log in with corp", ct);
        await alice.ClickAsync("//button[.='Log in with corp']", ct);
        await OidcProvider.SignInAsync(alice, "alice.dev", ct);
        await alice.ShowsAsync("corp:alice.dev@example.com · operator", ct);
        await OpenShellAsync(alice, ct);

        await guest.VisitAsync(
            await AdminAsync("auth link create guest --role administrator", ct),
            "This link works once",
            ct
        );
        await guest.ClickAsync("//button[.='Log in']", ct);
        await guest.ClickAsync("//nav//a[.='Services']", ct);
        await OpenShellAsync(guest, ct);
        Assert.Contains(
            $"\"{Lab.LanAddress}\"",
            await AdminAsync("audit --user corp:alice.dev@example.com --format json", ct),
            StringComparison.Ordinal
        );

        await AdminAsync("cert revoke corp:alice.dev@example.com", ct);

        await alice.ShowsAsync("Your session has ended", ct);
        Assert.EndsWith("/shell", await alice.RunAsync("return location.hash", ct), StringComparison.Ordinal);
        await RunInShellAsync(guest, 22, ct);
        await alice.ClickAsync("//button[.='Log in with corp']", ct);
        await alice.ShowsAsync("was revoked", ct);
    }

    private async Task CreateLinkOnThePageAsync(Browser admin, CancellationToken ct)
    {
        await admin.ClickAsync("//nav//a[.='Identities']", ct);
        await admin.ClickAsync("//button[.='Create a login link']", ct);
        await admin.TypeAsync("//dialog//input[@name='name']", "visitor", ct);
        await admin.ClickAsync("//dialog//button[.='Create link']", ct);
        await admin.HasAsync("//dialog//code", ct);
        string link = await admin.RunAsync("return document.querySelector('dialog code').textContent", ct);
        Assert.Contains(
            "visitor (reader)",
            (await UserAsync(["login", link], ct)).OrThrow().Errors,
            StringComparison.Ordinal
        );
        Assert.Contains(Service, (await UserAsync(["service", "ls"], ct)).OrThrow().Output, StringComparison.Ordinal);
    }

    /// <summary>Nodes begin with the first manager. The session is valid on the others, also at their own port.</summary>
    private async Task LoseManagerAsync(Browser admin, CancellationToken ct)
    {
        await lab.KillDaemonAsync(lab.Managers[0], ct);
        await admin.VisitAsync($"{Site}/", "guest · administrator", ct);
        await lab.StartAsync(lab.Managers[0], ct);

        await admin.VisitAsync($"{Site}:2379/", "guest · administrator", ct);
        await admin.ClickAsync("//button[.='Log out']", ct);
        await admin.ShowsAsync("Log in with corp", ct);
    }

    private async Task LogInOnTheCommandLineAsync(Browser browser, CancellationToken ct)
    {
        // The name resolves only in this command's own mount namespace.
        string hosts = Path.Combine(directory, "hosts");
        await File.WriteAllTextAsync(hosts, $"127.0.0.1 localhost\n{Lab.AddressOf(lab.Hosts[0])} {Host}\n", ct);
        string urlFile = Path.Combine(directory, "url");
        string opener = Path.Combine(directory, "opener");
        await File.WriteAllTextAsync(
            opener,
            $"#!/bin/sh\necho \"$1\" >{urlFile}.new && mv {urlFile}.new {urlFile}\n",
            ct
        );
        string script = $"chmod +x {opener} && mount --bind {hosts} /etc/hosts && exec cluster login {Site}";
        string[] command =
        [
            "env",
            .. Laptop,
            $"BROWSER={opener}",
            $"SSL_CERT_FILE={RootFile}",
            "unshare",
            "--mount",
            "sh",
            "-c",
            script,
        ];
        Task<CommandResult> login = lab.ExecuteAsync("lan", command, ct);
        await Eventually.HoldsAsync(
            "cluster login opens a browser",
            Eventually.Patience,
            _ => Task.FromResult(File.Exists(urlFile) || login.IsCompleted ? null : "it has not"),
            ct
        );
        Assert.False(login.IsCompleted, login.IsCompleted ? (await login).Errors : null);
        await browser.OpenAsync((await File.ReadAllTextAsync(urlFile, ct)).Trim(), ct);
        await OidcProvider.SignInAsync(browser, "bob.test", ct);

        Assert.Contains(
            "corp:bob.test@example.com (reader, stack:staging*)",
            (await login).OrThrow().Errors,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            Service,
            (await UserAsync(["service", "ls"], ct)).OrThrow().Output,
            StringComparison.Ordinal
        );
        (await UserAsync(["logout"], ct)).OrThrow();
        Assert.Contains(
            "run 'cluster login'",
            (await UserAsync(["service", "ls"], ct)).Errors,
            StringComparison.Ordinal
        );
    }

    private async Task LogInAsJobAsync(CancellationToken ct)
    {
        string tokenFile = Path.Combine(directory, "token");
        await File.WriteAllTextAsync(
            tokenFile,
            await provider.JobTokenAsync($"aud={Site}&repository=acme/shop", ct),
            ct
        );
        string[] login = ["login", "--token-file", tokenFile, "--manager"];
        (await UserAsync([.. login, Lab.AddressOf(lab.Managers[1])], ct)).OrThrow();
        Assert.Contains(Service, (await UserAsync(["service", "ls"], ct)).OrThrow().Output, StringComparison.Ordinal);
        CommandResult replayed = await UserAsync([.. login, Lab.AddressOf(lab.Managers[2])], ct);
        Assert.Contains("already used", replayed.Errors, StringComparison.Ordinal);
    }

    private async Task<string> AdminAsync(string line, CancellationToken ct) =>
        (await lab.ClusterAsync(line.Split(' '), ct)).OrThrow().Output;

    private Task<CommandResult> UserAsync(string[] arguments, CancellationToken ct) =>
        lab.ExecuteAsync("lan", ["env", .. Laptop, "cluster", .. arguments], ct);
}
