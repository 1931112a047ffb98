using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Agent.Volumes;
using Cluster.Api.V1;
using Cluster.DockerApi;
using Cluster.Manager.CertificateAuthority;
using Cluster.Manager.EventLoop;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Testing;
using Cluster.UnitTests.Agent.Standalone;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Manager.Raft;
using Cluster.UnitTests.Node.Lifecycle;
using Google.Protobuf;
using StandaloneContainers = Cluster.Agent.Standalone.StandaloneContainers;
using Task = System.Threading.Tasks.Task;
using NodeRole = Cluster.Model.States.NodeRole;
using UserRole = Cluster.Model.Certificates.UserRole;

namespace Cluster.UnitTests.DockerApi;

/// <summary>A manager that serves Docker's API over TLS on loopback, and people who come with whatever certificate.</summary>
internal sealed class DockerPort : IAsyncDisposable
{
    private readonly RootAuthority _root;
    private readonly RecordedLog _log = new(static () => { });
    private readonly DockerApiServer _server;
    private readonly int _port = FreePorts.Next();

    private DockerPort(NodeDaemon daemon, LocalMachine machine, RootAuthority root, TimeSpan longestSilence)
    {
        (Daemon, Machine, _root) = (daemon, machine, root);
        _server = new DockerApiServer(new DockerApiOptions
        {
            Tls = new DockerTlsOptions
            {
                Address = new IPEndPoint(IPAddress.Loopback, _port),
                CertificateAsync = CertifyAsync,
            },
            LongestSilence = longestSilence,
            NodeSocketPath = daemon.Socket,
            Ids = new SystemIds(),
            TimeProvider = TimeProvider.System,
            Logger = _log.CreateLogger(""),
        });
    }

    public NodeDaemon Daemon { get; }

    /// <inheritdoc cref="DockerSocket.Logged"/>
    public IReadOnlyCollection<string> Logged => _log.Lines;

    /// <summary>The manager's, with what only root may have.</summary>
    public LocalMachine Machine { get; }

    public ClusterId ClusterId { get; private set; }

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    /// <param name="longestSilence">Null: nobody in a test is as silent as that.</param>
    public static async Task<DockerPort> OpenAsync(TimeSpan? longestSilence = null)
    {
        RootAuthority root = RootCertificates.Create(new ClusterId(1), Now);
        LocalMachine machine = new();
        NodeDaemon daemon = await NodeDaemon.StartAsync(machine:
        [
            StandaloneContainers.Bind(machine.Containers), StandaloneContainers.BindNetworks(machine.Containers),
                Images.BindService(new FakeImages()),
            Builds.BindService(new FakeBuilds()), VolumeServices.Bind(new FakeVolumes(), machine.Containers),
        ]);
        await daemon.InitAsync(root: root);
        string cluster = (await daemon.Node.GetStatusAsync(new GetNodeStatusRequest())).ClusterId;
        DockerPort port = new(daemon, machine, root, longestSilence ?? TimeSpan.FromMinutes(2)) { ClusterId = ClusterId.Parse(cluster) };
        await port._server.StartAsync(CancellationToken.None);
        return port;
    }

    /// <summary>As daemons do it for whoever has reached this address.</summary>
    public async Task<SslStreamCertificateContext?> CertifyAsync(IPAddress reached, CancellationToken ct) =>
        (await Daemon.Manager!.CertifyAsync(["localhost", reached.ToString()], ct)).Value;

    /// <param name="role">Of the person.</param>
    /// <param name="issued">When: it counts for a day.</param>
    /// <param name="issuer">Null: the cluster's root.</param>
    public X509Certificate2 Person(UserRole role, DateTimeOffset? issued = null, RootAuthority? issuer = null)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return RunningManager.CertificateOf(
            RootAuthorityIssuer.Issue(
                issuer ?? _root, new PublicKey(key), new UserIdentity(ClusterId, "ada", role), issued ?? Now, TimeSpan.FromDays(1)).AsSpan(),
            key);
    }

    /// <summary>Exchanges the cluster's root; returns when that of before counts no longer.</summary>
    public async Task RotateRootAsync()
    {
        ByteString next = (await Daemon.Control.RotateRootAsync(new RotateRootRequest { RequestId = NodeDaemon.NextRequest() })).CertificateDer;
        Daemon.Agent.IsToBelieve(NodeRole.Manager, _root.CertificateDer, [.. next.Span]);
        await NodeDaemon.UntilAsync(
            async () => (await Daemon.Control.DescribeAuthorityAsync(new DescribeAuthorityRequest())).RootCertificateDer.Equals(next));
    }

    /// <summary>By the cluster itself.</summary>
    public async Task<X509Certificate2> IssueAsync(string name)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        IssueUserCertificateRequest request =
            new() { CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)), Name = name, Role = Cluster.Api.V1.UserRole.Reader };
        return RunningManager.CertificateOf((await Daemon.Control.IssueUserCertificateAsync(request)).CertificateDer.Span, key);
    }

    /// <summary>As strict as Docker's clients: the server's name must be right, too.</summary>
    public HttpClient Connect(X509Certificate2? certificate, string host = "localhost", int? port = null)
    {
        SocketsHttpHandler handler = new();
        handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { X509CertificateLoader.LoadCertificate(_root.CertificateDer.AsSpan()) },
        };
        if (certificate is not null) handler.SslOptions.ClientCertificates = [certificate];
        if (certificate is not null) handler.SslOptions.LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate;
        return new HttpClient(handler) { BaseAddress = new Uri($"https://{host}:{port ?? _port}") };
    }

    /// <summary>A connection of nobody's, over which nothing was said.</summary>
    public async Task<Stream> ShakeHandsAsync()
    {
        TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, _port);
        SslStream stream = new(client.GetStream());
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "localhost", RemoteCertificateValidationCallback = static (_, _, _, _) => true });
        return stream;
    }

    /// <summary>What is answered, with its status.</summary>
    public static async Task<(int Status, string Text)> AskAsync(HttpClient client, string method, string path, string? body = null)
    {
        using HttpRequestMessage request = new(new HttpMethod(method), path);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await client.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await Daemon.DisposeAsync();
        await Machine.DisposeAsync();
    }
}
