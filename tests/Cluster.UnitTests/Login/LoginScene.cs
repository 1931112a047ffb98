using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.Dashboard.Server;
using Cluster.Manager.EventLoop;
using Cluster.Model.Login;
using Cluster.Rpc;
using Cluster.Testing;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Login;

/// <summary>A manager with its dashboard, a provider, an administrator's command line and that of a user.</summary>
public abstract class LoginScene : IAsyncLifetime
{
    private readonly string _home = Directory.CreateTempSubdirectory("login-").FullName;
    private readonly int _port = FreePorts.Next();
    private DashboardServer _dashboard = null!;
    private X509Certificate2 _root = null!;

    private protected FakeProvider Provider { get; } = new();

    private protected SetClock Clock { get; } = new();

    private protected NodeDaemon Daemon { get; private set; } = null!;

    protected string Origin => $"https://localhost:{_port}";

    /// <summary>How a user names the cluster to <c>cluster login</c>.</summary>
    protected string[] Login => ["login", Daemon.Address, "--ca-fingerprint", CaFingerprint.Of(_root.RawData)];

    public async Task InitializeAsync()
    {
        await Provider.StartAsync();
        Daemon = await NodeDaemon.StartAsync(time: Clock);
        await Daemon.InitAsync();
        DescribeAuthorityResponse authority = await Daemon.Control.DescribeAuthorityAsync(new());
        _root = X509CertificateLoader.LoadCertificate(authority.RootCertificateDer.Span);
        await StartDashboardAsync();
    }

    public async Task DisposeAsync()
    {
        await _dashboard.DisposeAsync();
        await Daemon.DisposeAsync();
        await Provider.DisposeAsync();
        _root.Dispose();
        Directory.Delete(_home, recursive: true);
    }

    protected static async Task<HttpResponseMessage> PostAsync(HttpClient browser, string path, JsonObject body)
    {
        using StringContent content = new(body.ToJsonString(), Encoding.UTF8, "application/json");
        return await browser.PostAsync(path, content);
    }

    protected static async Task<HttpStatusCode> StatusAsync(HttpClient browser, string path)
    {
        using HttpResponseMessage response = await browser.GetAsync(path, HttpCompletionOption.ResponseHeadersRead);
        return response.StatusCode;
    }

    /// <summary>Begins a login, and returns the URL to which the provider redirects.</summary>
    protected static async Task<Uri> AuthorizeAsync(HttpClient browser, string place = "")
    {
        using HttpResponseMessage begun = await PostAsync(
            browser,
            "/login/begin",
            new() { ["provider"] = "corp", ["place"] = place }
        );
        JsonObject body = (await begun.Content.ReadFromJsonAsync<JsonObject>())!;
        Assert.Null(body["error"]);
        using HttpResponseMessage redirect = await browser.GetAsync((string)body["url"]!);
        return redirect.Headers.Location!;
    }

    protected static async Task<HttpResponseMessage> LogInAsync(HttpClient browser, string place = "") =>
        await browser.GetAsync(await AuthorizeAsync(browser, place));

    protected async Task RestartAsync()
    {
        await _dashboard.DisposeAsync();
        await Daemon.RestartAsync();
        await StartDashboardAsync();
    }

    /// <summary>Adds the provider <c>corp</c> for people, whose group <c>dev</c> are operators.</summary>
    protected async Task AddPeopleAsync()
    {
        string[] client = ["--client-id", FakeProvider.ClientId, "--client-secret-file", "-"];
        CliResult added = await RootAsync(
            ["auth", "provider", "add", "corp", "--issuer", Provider.Issuer, .. client],
            FakeProvider.ClientSecret
        );
        Assert.True(added.ExitCode == 0, added.Error);
        await AdminAsync("auth rule add devs --provider corp --group dev --role operator");
    }

    /// <summary>Adds the provider <c>ci</c> for jobs, at which the main branch of acme/shop may deploy.</summary>
    protected async Task AddJobsAsync()
    {
        await AdminAsync($"auth provider add ci --issuer {Provider.Issuer} --audience {FakeProvider.JobAudience}");
        await AdminAsync(
            "auth rule add shop --provider ci --claim repository=acme/shop --claim ref=refs/heads/main --role operator"
        );
    }

    /// <summary>Runs a command as root on the manager, and returns its output.</summary>
    protected async Task<string> AdminAsync(string line)
    {
        CliResult result = await RootAsync(line.Split(' '));
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output.Trim();
    }

    protected async Task<IReadOnlyList<AuditEvent>> AuditAsync()
    {
        await using RpcChannel channel = new(new RpcChannelOptions { Address = RpcAddress.Unix(Daemon.Socket) });
        return (await new Cluster.Api.V1.Audit.AuditClient(channel).ListAuditEventsAsync(new())).Events;
    }

    protected string? UserVariable(string name) => name == "XDG_CONFIG_HOME" ? _home : null;

    protected HttpClient Browser(CookieContainer? cookies = null)
    {
        X509ChainPolicy trust = HandshakeChainPolicy.Create([_root]);
        SocketsHttpHandler handler = new()
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            CookieContainer = cookies ?? new(),
            SslOptions = { CertificateChainPolicy = trust },
        };
        return new HttpClient(handler) { BaseAddress = new Uri(Origin) };
    }

    private protected Task<CliResult> RootAsync(string[] arguments, string input = "") =>
        CliResult.OfAsync(static _ => null, secret: null, ["--socket", Daemon.Socket, .. arguments], input);

    private protected Task<CliResult> UserAsync(string[] arguments, string input = "") =>
        CliResult.OfAsync(UserVariable, secret: null, arguments, input, time: Clock);

    private protected Task<CliResult> JobAsync(string token, params string[] more) =>
        UserAsync([.. Login, "--token-file", "-", .. more], token);

    private protected static void AssertRefused(CliResult result, string reason)
    {
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    private async Task StartDashboardAsync()
    {
        _dashboard = new DashboardServer(
            new DashboardOptions
            {
                Address = new IPEndPoint(IPAddress.Loopback, _port),
                CertificateAsync = async (_, ct) => (await Daemon.Manager!.CertifyAsync(["localhost"], ct)).Value,
                NodeSocketPath = Daemon.Socket,
                Ids = new SystemIds(),
                TimeProvider = Clock,
                Logger = NullLogger.Instance,
            }
        );
        await _dashboard.StartAsync(CancellationToken.None);
    }
}
