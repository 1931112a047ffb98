using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.Dashboard.Server;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.EventLoop;
using Cluster.Testing;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.DockerApi;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using Task = System.Threading.Tasks.Task;
using UserRole = Cluster.Model.Certificates.UserRole;

namespace Cluster.UnitTests.Dashboard;

/// <summary>The dashboard of a real manager over real TLS: to each what their certificate's role gives, to others how to get one.</summary>
public sealed class DashboardServerTests : IAsyncLifetime
{
    private const string Service = "web";

    private readonly int _port = FreePorts.Next();
    private DockerPort _people = null!;
    private DashboardServer _server = null!;

    public async Task InitializeAsync()
    {
        _people = await DockerPort.OpenAsync();
        await _people.Daemon.CreateServiceAsync(Service, label: "x");
        _server = new DashboardServer(new DashboardOptions
        {
            Address = new IPEndPoint(IPAddress.Loopback, _port),
            CertificateAsync = _people.CertifyAsync,
            NodeSocketPath = _people.Daemon.Socket,
            Ids = new SystemIds(),
            TimeProvider = TimeProvider.System,
            Logger = NullLogger.Instance,
        });
        await _server.StartAsync(CancellationToken.None);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        await _people.DisposeAsync();
    }

    [Fact]
    public async Task A_reader_sees_all_and_changes_nothing()
    {
        using HttpClient reader = Connect(_people.Person(UserRole.Reader));
        Assert.Contains("<cluster-app>", await reader.GetStringAsync("/"), StringComparison.Ordinal);
        using StreamReader live = new(await reader.GetStreamAsync("/live"));
        JsonNode state = await RunningDashboard.ReadEventAsync(live, "state");
        Assert.Equal("""{"name":"ada","role":"reader","mayChange":false}""", state["viewer"]!.ToJsonString());
        Assert.Equal(Service, (string?)state["service"]![0]!["name"]);

        foreach (string action in new[] { "scale", "restart", "remove", "check", "deploy" })
        {
            (int status, string text) = await PostAsync(reader, action);
            Assert.Equal((action, 403), (action, status));
            Assert.Contains("ada has read-only access", text, StringComparison.Ordinal);
        }

        Assert.Equal(0, (await SpecAsync()).Replicas);
    }

    [Theory]
    [InlineData("/", "cross-site", HttpStatusCode.OK)]
    [InlineData("/images", "same-origin", HttpStatusCode.OK)]
    [InlineData("/images", "cross-site", HttpStatusCode.Forbidden)]
    [InlineData("/live", "same-site", HttpStatusCode.Forbidden)]
    [InlineData("/export?of=shop", "same-origin", HttpStatusCode.Forbidden)]
    public async Task Other_sites_only_link_to_the_page_and_a_reader_gets_no_export(
        string path, string site, HttpStatusCode status)
    {
        using HttpClient reader = Connect(_people.Person(UserRole.Reader));
        reader.DefaultRequestHeaders.Add("Sec-Fetch-Site", site);
        using HttpResponseMessage response = await reader.GetAsync(path, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task An_operator_changes_what_runs_and_only_from_the_page_itself()
    {
        using HttpClient person = Connect(_people.Person(UserRole.Operator));
        foreach ((string header, string value) in new[]
        {
            ("Origin", "https://other.example"), ("Origin", "null"), ("Sec-Fetch-Site", "cross-site"), ("Sec-Fetch-Site", "same-site"),
            ("Content-Type", "text/plain"), ("Content-Type", "application/x-www-form-urlencoded"),
        })
            Assert.Equal((header, value, 403), (header, value, (await PostAsync(person, "scale", header, value)).Status));
        Assert.Equal(0, (await SpecAsync()).Replicas);

        Assert.Equal(200, (await PostAsync(person, "scale", "Origin", $"https://localhost:{_port}")).Status);
        Assert.Equal(3, (await SpecAsync()).Replicas);
    }

    [Theory]
    [InlineData("none", "sent no user certificate")]
    [InlineData("ended", "the certificate is valid from")]
    [InlineData("of another root", "was not issued by this cluster")]
    public async Task Others_get_nothing_but_how_to_get_in(string whose, string reason)
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        using HttpClient client = Connect(whose switch
        {
            "none" => null,
            "ended" => _people.Person(UserRole.Administrator, now.AddDays(-10)),
            _ => _people.Person(UserRole.Administrator, issuer: RootCertificates.Create(_people.ClusterId, now)),
        });
        foreach (string path in new[] { "/", "/live", "/history", "/form?service=web", "/app.js" })
        {
            (int status, string text) = await DockerPort.AskAsync(client, "GET", path);
            Assert.Equal((path, 401), (path, status));
            Assert.Contains(reason, text, StringComparison.Ordinal);
            Assert.Contains("cluster cert issue --browser", text, StringComparison.Ordinal);
        }

        Assert.Equal(401, (await PostAsync(client, "remove")).Status);
        Assert.Equal(200, (await DockerPort.AskAsync(client, "GET", "/style.css")).Status);
    }

    [Fact]
    public async Task The_file_for_browsers_opens_it()
    {
        string file = Path.Combine(Directory.CreateTempSubdirectory("browser-").FullName, "ada.p12");
        try
        {
            CliResult issued = await CliResult.OfAsync(
                "--socket", _people.Daemon.Socket, "cert", "issue", "--browser", "--role", "reader", "--output", file, "ada");
            Assert.Equal((0, file), (issued.ExitCode, issued.Output.Trim()));
            string password = issued.Error.Split('\n')[0].Split(": ")[1];
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
            X509Certificate2Collection imported = X509CertificateLoader.LoadPkcs12CollectionFromFile(file, password);
            Assert.Equal(2, imported.Count);
            using HttpClient browser = Connect(imported.Single(certificate => certificate.HasPrivateKey));
            using HttpResponseMessage page = await browser.GetAsync("/");
            Assert.Equal(HttpStatusCode.OK, page.StatusCode);
            Assert.Equal("DENY", page.Headers.GetValues("X-Frame-Options").Single());
            Assert.Contains("frame-ancestors 'none'", page.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
        }
    }

    /// <summary>What it is not told otherwise it asks by HTTP/2, as browsers do.</summary>
    private HttpClient Connect(X509Certificate2? certificate)
    {
        HttpClient client = _people.Connect(certificate, port: _port);
        (client.DefaultRequestVersion, client.DefaultVersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        return client;
    }

    private async Task<ServiceSpec> SpecAsync() =>
        (await _people.Daemon.Control.GetServiceAsync(new GetServiceRequest { Service = Service })).Service.Spec;

    private static async Task<(int Status, string Text)> PostAsync(HttpClient client, string action, string header = "Accept", string value = "*/*")
    {
        using HttpRequestMessage request = new(HttpMethod.Post, "/" + action);
        string type = header == "Content-Type" ? value : "application/json";
        request.Content = new StringContent($$"""{"service":"{{Service}}","replicas":"3"}""", Encoding.UTF8, type);
        if (header != "Content-Type") request.Headers.Add(header, value);
        using HttpResponseMessage response = await client.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
