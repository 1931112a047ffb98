using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Cluster.Manager.Raft;
using Cluster.Raft;
using Cluster.UnitTests.Rpc;
using Xunit;

namespace Cluster.UnitTests.Manager.Raft;

public sealed class PeerConnectionTests
{
    /// <summary>Whoever answers at a manager's address could have every handshake of the others fetch something, and wait for it.</summary>
    [Fact]
    public async Task Asks_no_address_that_the_other_ends_certificate_names()
    {
        using TcpListener named = new(IPAddress.Loopback, 0), stranger = new(IPAddress.Loopback, 0);
        named.Start();
        stranger.Start();
        using X509Certificate2 certificate = new TestAuthority("unknown").IssueServer("stranger", $"http://{named.LocalEndpoint}/issuer.crt");
        Task answering = AnswerAsync(stranger, certificate);
        using PeerAuthority authority = new(77);
        PeerOptions options = new()
        {
            ClusterId = authority.ClusterId,
            Incarnation = 1,
            Self = new(1),
            AdvertiseAddress = "127.0.0.1:9",
            Trust = authority.Trust,
            Certificate = () => authority.Issue(PeerMember.NodeOf(1)),
            Random = new Random(1),
        };

        await Assert.ThrowsAsync<IOException>(
            () => PeerConnection.OpenAsync(options, new MemberId(2), $"{stranger.LocalEndpoint}", CancellationToken.None));

        Assert.False(named.Pending());
        await answering;
    }

    private static async Task AnswerAsync(TcpListener listener, X509Certificate2 certificate)
    {
        using TcpClient caller = await listener.AcceptTcpClientAsync();
        await using SslStream stream = new(caller.GetStream());
        SslServerAuthenticationOptions options = new()
        {
            ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
            ApplicationProtocols = [new SslApplicationProtocol(PeerStreams.Protocol)],
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        };

        // Whether it notices that the other end has gone away is chance.
        await Record.ExceptionAsync(() => stream.AuthenticateAsServerAsync(options));
        await Record.ExceptionAsync(async () => await stream.ReadAsync(new byte[1]));
    }
}
