using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Containers.Logs;
using Cluster.Containers.Logs.Forwarding;
using Cluster.Model.Ids;
using Cluster.Model.Specs;
using Cluster.UnitTests.Rpc;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Containers.Logs;

/// <summary>Lines of containers at a syslog server and in a journal.</summary>
public sealed class LogForwarderTests : IDisposable
{
    private static readonly TaskId Task1 = new(((UInt128)1 << 120) + 1);
    private static readonly ContainerLogLine Line = new(
        new DateTimeOffset(2026, 3, 4, 5, 6, 7, 890, TimeSpan.Zero), ContainerStream.Stderr, Encoding.UTF8.GetBytes("out of disk"));

    private readonly TemporaryDirectory _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Theory]
    [InlineData("rfc5424", "<131>1 2026-03-04T05:06:07Z m1 web #- - out of disk")]
    [InlineData("rfc5424micro", "<131>1 2026-03-04T05:06:07.890000Z m1 web #- - out of disk")]
    public void Writes_the_new_form_of_syslog(string format, string expected)
    {
        LogTarget target = Target("syslog", ("syslog-format", format), ("syslog-facility", "local0"), ("tag", "web"));
        string message = Encoding.UTF8.GetString(SyslogMessage.Encode(target, Line, "m1", isLocal: false));
        Assert.Equal(expected.Replace("#", $"{Environment.ProcessId} ", StringComparison.Ordinal), message);
    }

    [Theory]
    [InlineData(true, "<27>Mar  4 ", " web.1 [#]: out of disk")]
    [InlineData(false, "<27>Mar  4 ", " m1 web.1 [#]: out of disk")]
    public void Writes_the_old_form_of_syslog(bool isLocal, string begin, string end)
    {
        string message = Encoding.UTF8.GetString(SyslogMessage.Encode(Target("syslog", ("tag", "{{ .Name }}\n")), Line, "m1", isLocal));
        Assert.StartsWith(begin, message, StringComparison.Ordinal);
        Assert.EndsWith(end.Replace("#", $"{Environment.ProcessId}", StringComparison.Ordinal), message, StringComparison.Ordinal);
    }

    [Fact]
    public void Writes_fields_for_a_journal()
    {
        LogTarget target = Target("journald", ("tag", "{{.ImageName}}"), ("labels", "com.example.team,none,message"), ("env", "STAGE"));
        string[] fields = Encoding.UTF8.GetString(JournalEntry.Encode(target, Line)).TrimEnd('\n').Split('\n');
        string id = Task1.ToString();
        string[] expected =
        [
            "COM_EXAMPLE_TEAM=two words", "CONTAINER_ID=" + id[..12], "CONTAINER_ID_FULL=" + id, "CONTAINER_NAME=web.1", "CONTAINER_TAG=lab/web:1",
            "IMAGE_NAME=lab/web:1", "MESSAGE=out of disk", "PRIORITY=3", "STAGE=live", "SYSLOG_IDENTIFIER=lab/web:1",
            "SYSLOG_TIMESTAMP=2026-03-04T05:06:07.8900000Z",
        ];
        Assert.Equal(expected, fields.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Sends_each_line_once_across_an_outage_and_a_restart()
    {
        using Socket server = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        LogDriver driver =
            new("syslog", Labels.From([new("syslog-address", $"udp://127.0.0.1:{((IPEndPoint)server.LocalEndPoint!).Port}"), new("tag", "t")]));
        for (int run = 1; run <= 2; run++)
        {
            using LogCollector keeper = new(_temporary.Path, TimeProvider.System, NullLogger<LogCollector>.Instance);
            using LogForwarders forwarders = new(keeper, "m1", TimeProvider.System, NullLogger<LogForwarder>.Instance);
            keeper.Attach(Task1, LogPolicy.Default);
            if (run == 1) forwarders.Begin(Plan(driver), [], isNewRun: true);
            else forwarders.Resume();
            for (int line = 1; line <= 3; line++)
            {
                File.AppendAllText(keeper.Files(Task1).Stdout, $"run {run} line {line}\n");
                keeper.PumpAll();
                Assert.EndsWith($": run {run} line {line}", await ReceiveAsync(server), StringComparison.Ordinal);
            }

            // Only a forwarder that was not cancelled has noted how far it is.
            while (LogPlace.Read(keeper.Files(Task1)) != End(keeper.Files(Task1))) await Task.Yield();
            await forwarders.EndAsync(Task1);
        }
    }

    [Fact]
    public async Task Sends_what_each_run_of_a_container_prints()
    {
        using Socket server = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        LogDriver driver = new("syslog", Labels.Empty.With("syslog-address", $"udp://127.0.0.1:{((IPEndPoint)server.LocalEndPoint!).Port}"));
        using LogCollector keeper = new(_temporary.Path, TimeProvider.System, NullLogger<LogCollector>.Instance);
        using LogForwarders forwarders = new(keeper, "m1", TimeProvider.System, NullLogger<LogForwarder>.Instance);
        for (int run = 1; run <= 3; run++)
        {
            keeper.Attach(Task1, LogPolicy.Default);
            forwarders.Begin(Plan(driver), [], isNewRun: true);
            File.AppendAllText(keeper.Files(Task1).Stdout, $"run {run}\n");
            keeper.PumpAll();
            Assert.EndsWith($": run {run}", await ReceiveAsync(server), StringComparison.Ordinal);
            keeper.Complete(Task1, LogPolicy.Default);
        }

        await forwarders.EndAsync(Task1);
    }

    [Fact]
    public async Task Ends_when_the_last_line_of_a_container_that_has_ended_is_sent()
    {
        using LogCollector keeper = new(_temporary.Path, TimeProvider.System, NullLogger<LogCollector>.Instance);
        Receiver receiver = new();
        keeper.Attach(Task1, LogPolicy.Default);
        LogDirectory directory = keeper.Files(Task1);
        LogTarget target = Target("syslog");
        target.Write(directory);
        File.AppendAllText(directory.Stderr, "one\ntwo without an end");
        keeper.Complete(Task1, LogPolicy.Default);
        LogForwarder forwarder = new(
            Task1, directory, target, () => receiver, () => keeper.Running(Task1), TimeProvider.System, NullLogger<LogForwarder>.Instance);
        await forwarder.RunAsync(CancellationToken.None);
        Assert.Equal(["one", "two without an end"], receiver.Lines);
        Assert.Null(LogTarget.Read(directory));
    }

    private static LogPlace End(LogDirectory directory) =>
        new(directory.Segments()[^1], new FileInfo(directory.Segment(directory.Segments()[^1])).Length);

    private static async Task<string> ReceiveAsync(Socket server)
    {
        byte[] buffer = new byte[1024];
        return Encoding.UTF8.GetString(buffer, 0, await server.ReceiveAsync(buffer));
    }

    [Fact]
    public async Task Sends_over_tls_to_a_server_that_it_trusts_and_shows_its_own_certificate()
    {
        TestAuthority authority = new();
        using X509Certificate2 own = authority.IssueClient("node"), ofServer = authority.IssueServer("logs");
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        (string, string) address = ("syslog-address", $"tcp+tls://{server.LocalEndpoint}");
        Task<string?> received = ServeAsync();
        using (ILogReceiver distrusting = SocketReceiver.Of(Target("syslog", address), "m1"))
            await Assert.ThrowsAsync<IOException>(() => distrusting.SendAsync(Line, default).AsTask());
        await Record.ExceptionAsync(() => received);

        LogTarget target = Target(
            "syslog", address, ("syslog-format", "rfc5424"), Saved(LogDriver.TlsRoots, authority.RootPem),
            Saved(LogDriver.TlsCertificate, own.ExportCertificatePem()),
            Saved(LogDriver.TlsKey, own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()));
        received = ServeAsync();
        using ILogReceiver receiver = SocketReceiver.Of(target, "m1");
        await receiver.SendAsync(Line, default);
        string message = Encoding.UTF8.GetString(SyslogMessage.Encode(target, Line, "m1", isLocal: false));
        Assert.Equal($"CN=node {message.Length} {message}", await received);

        (string, string) Saved(string option, string pem)
        {
            File.WriteAllText(Path.Combine(_temporary.Path, option), pem);
            return (option, Path.Combine(_temporary.Path, option));
        }

        async Task<string?> ServeAsync()
        {
            await using SslStream stream = new(new NetworkStream(await server.AcceptSocketAsync(), ownsSocket: true));
            await stream.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = authority.Context(ofServer),
                ClientCertificateRequired = true,
                CertificateChainPolicy = Cluster.Rpc.HandshakeChainPolicy.Create(authority.Roots),
            });
            byte[] bytes = new byte[1000];
            int count = await stream.ReadAsync(bytes);
            return $"{stream.RemoteCertificate?.Subject} {Encoding.UTF8.GetString(bytes, 0, count)}";
        }
    }

    [Fact]
    public void Names_a_tls_file_that_the_node_lacks() => Assert.Equal(
        "log driver syslog: syslog-tls-ca-cert: this node has no PEM file /dev/zero",
        SocketReceiver.Missing(
            Target("syslog", ("syslog-address", "tcp+tls://localhost"), (LogDriver.TlsRoots, "/dev/zero"))));

    private static LogTarget Target(string driver, params (string Key, string Value)[] options)
    {
        LogDriver chosen = new(driver, Labels.From(options.Select(option => new KeyValuePair<string, string>(option.Key, option.Value))));
        return LogTarget.Of(Plan(chosen), ["PATH=/bin", "STAGE=live"], "m1")!;
    }

    private static ContainerPlan Plan(LogDriver driver) => new()
    {
        TaskId = Task1,
        ServiceId = new ServiceId(1),
        TaskName = "web.1",
        Container = new ContainerSpec
        {
            Image = "lab/web:1", Labels = Labels.From([new("com.example.team", "two\nwords"), new("message", "forged")]),
        },
        LogDriver = driver,
        Network = new NetworkSandbox(NetworkMode.None, null, [], []),
    };

    private sealed class Receiver : ILogReceiver
    {
        public List<string> Lines { get; } = [];

        public ValueTask SendAsync(ContainerLogLine line, CancellationToken ct)
        {
            Lines.Add(Encoding.UTF8.GetString(line.Data.Span));
            return ValueTask.CompletedTask;
        }

        public void Dispose()
        {
        }
    }
}
