using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Manager.CertificateAuthority;
using Cluster.Model.Certificates;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Google.Protobuf;
using Xunit;
using Task = System.Threading.Tasks.Task;
using UserRole = Cluster.Model.Certificates.UserRole;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Docker's API over real TLS, before a real manager: to each what their certificate's role gives, to others a reason.</summary>
public sealed class DockerTlsTests : IAsyncLifetime
{
    private const string Service = """{"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"lab/web:1"}},"Mode":{"Replicated":{"Replicas":0}}}""";

    private DockerPort _docker = null!;

    public async Task InitializeAsync() => _docker = await DockerPort.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Theory]
    [InlineData("localhost")]
    [InlineData("127.0.0.1")]
    public async Task A_reader_looks_and_changes_nothing(string host)
    {
        using HttpClient reader = _docker.Connect(_docker.Person(UserRole.Reader), host);
        foreach (string path in new[] { "/_ping", "/v1.41/version", "/v1.41/info", "/v1.41/services", "/v1.41/nodes", "/v1.41/containers/json" })
            Assert.Equal((path, 200), (path, (await DockerPort.AskAsync(reader, "GET", path)).Status));

        (int status, string text) = await DockerPort.AskAsync(reader, "POST", "/v1.41/services/create", Service);
        Assert.Equal(403, status);
        Assert.Contains("ada has read-only access", text, StringComparison.Ordinal);
        (status, text) = await DockerPort.AskAsync(reader, "GET", "/v1.41/swarm");
        Assert.Equal(403, status);
        Assert.Contains("ada is not an administrator", text, StringComparison.Ordinal);
        Assert.Empty(await _docker.Daemon.ServicesAsync());
    }

    /// <summary>A browser that has a person's certificate sends it for whatever page asks.</summary>
    [Theory]
    [InlineData("Origin", "https://example.org")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    public async Task A_page_in_a_browser_changes_nothing(string header, string value)
    {
        using HttpClient person = _docker.Connect(_docker.Person(UserRole.Administrator));
        person.DefaultRequestHeaders.Add(header, value);
        Assert.Equal(403, (await DockerPort.AskAsync(person, "POST", "/v1.41/services/create", Service)).Status);
    }

    [Fact]
    public async Task An_operator_changes_what_runs_and_the_machine_stays_roots()
    {
        using HttpClient person = _docker.Connect(_docker.Person(UserRole.Operator));
        Assert.Equal(201, (await DockerPort.AskAsync(person, "POST", "/v1.41/services/create", Service)).Status);
        Assert.Equal(["web"], await _docker.Daemon.ServicesAsync());

        using HttpClient administrator = _docker.Connect(_docker.Person(UserRole.Administrator));
        Assert.Equal(200, (await DockerPort.AskAsync(administrator, "GET", "/v1.41/swarm")).Status);
        foreach ((string method, string path) in new[] { ("POST", "/swarm/leave?force=1"), ("POST", "/swarm/unlock") })
        {
            (int status, string text) = await DockerPort.AskAsync(administrator, method, path, "{}");
            Assert.Equal((path, 403), (path, status));
            Assert.Contains("requires root on this machine", text, StringComparison.Ordinal);
        }

        Assert.Equal(LocalNodeState.Active, await _docker.Daemon.StateAsync());
    }

    [Theory]
    [InlineData("none", "no certificate was presented")]
    [InlineData("ended", "the certificate is valid from")]
    [InlineData("of another root", "was not issued by this cluster")]
    [InlineData("a node's", "is not a user certificate")]
    public async Task Others_get_nothing_but_the_reason(string whose, string reason)
    {
        using HttpClient client = _docker.Connect(whose switch
        {
            "none" => null,
            "ended" => _docker.Person(UserRole.Administrator, TimeProvider.System.GetUtcNow().AddDays(-10)),
            "of another root" => _docker.Person(
                UserRole.Administrator, issuer: RootCertificates.Create(_docker.ClusterId, TimeProvider.System.GetUtcNow())),
            _ => await WorkerAsync(),
        });
        foreach (string path in new[] { "/_ping", "/version", "/services", "/no/such/path" })
        {
            (int status, string text) = await DockerPort.AskAsync(client, "GET", path);
            Assert.Equal((path, 401), (path, status));
            Assert.Contains(reason, text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_exchange_of_the_root_takes_certificates_back_also_where_they_are_in_use()
    {
        using HttpClient before = _docker.Connect(_docker.Person(UserRole.Administrator));
        await using Stream events = await before.GetStreamAsync("/events");
        await _docker.RotateRootAsync();
        await Assert.ThrowsAnyAsync<IOException>(async () => await events.ReadExactlyAsync(new byte[1 << 20]));
        (int status, string text) = await DockerPort.AskAsync(before, "GET", "/services");
        Assert.Equal(401, status);
        Assert.Contains("get a new one", text, StringComparison.Ordinal);

        // Whoever knows the root of before still believes the manager.
        using HttpClient after = _docker.Connect(await _docker.IssueAsync("ada"));
        Assert.Equal(200, (await DockerPort.AskAsync(after, "GET", "/services")).Status);
        await Node.Lifecycle.NodeDaemon.UntilAsync(async () => (await CertAsync("ls", "--format", "{{.Status}}")) == "CA rotated\nvalid\n");
    }

    [Fact]
    public async Task A_revocation_ends_the_streams_and_requests_of_that_user_only()
    {
        using HttpClient ann = _docker.Connect(await _docker.IssueAsync("ann")), bob = _docker.Connect(await _docker.IssueAsync("bob"));
        await using Stream events = await ann.GetStreamAsync("/events");
        await CertAsync("revoke", "ann");
        await Assert.ThrowsAnyAsync<IOException>(async () => await events.ReadExactlyAsync(new byte[1 << 20]));
        (int status, string text) = await DockerPort.AskAsync(ann, "GET", "/_ping");
        Assert.Equal((401, true), (status, text.Contains("was revoked", StringComparison.Ordinal)));
        Assert.Equal(200, (await DockerPort.AskAsync(bob, "GET", "/services")).Status);
    }

    private async Task<string> CertAsync(params string[] arguments) =>
        (await Cli.Fakes.CliResult.OfAsync(["--socket", _docker.Daemon.Socket, "cert", .. arguments])).Output;

    [Fact]
    public async Task Large_requests_are_refused_and_others_served_on()
    {
        using HttpClient person = _docker.Connect(_docker.Person(UserRole.Operator));
        Assert.Equal(413, (await DockerPort.AskAsync(person, "POST", "/secrets/create", $"{{\"Data\":\"{new string('a', 4 << 20)}\"}}")).Status);

        // Just above the limit of 32 KiB: what is sent after the refusal would meet a closed connection.
        using HttpRequestMessage request = new(HttpMethod.Get, "/_ping");
        request.Headers.Add("X-Registry-Auth", new string('a', 33_000));
        using HttpResponseMessage refused = await person.SendAsync(request);
        Assert.Equal(431, (int)refused.StatusCode);
        Assert.Equal(200, (await DockerPort.AskAsync(person, "GET", "/_ping")).Status);
    }

    private async Task<X509Certificate2> WorkerAsync()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        GetJoinTokensResponse tokens = await _docker.Daemon.Control.GetJoinTokensAsync(new GetJoinTokensRequest());
        await using RpcChannel channel = new(new RpcChannelOptions { Address = RpcAddress.Unix(_docker.Daemon.Socket) });
        IssueNodeCertificateResponse issued = await new CertificateAuthority.CertificateAuthorityClient(channel).IssueNodeCertificateAsync(
            new IssueNodeCertificateRequest { CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)), Token = tokens.Worker });
        return RunningManager.CertificateOf(issued.CertificateChainDer[0].Span, key);
    }
}
