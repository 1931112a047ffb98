using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Certificates;
using Xunit;

namespace Cluster.UnitTests.Manager.CertificateAuthority;

/// <summary>What a manager shows to programs that compare names and addresses.</summary>
public sealed class AddressedCertificateTests
{
    [Fact]
    public async Task Has_the_names_that_are_asked_for_and_those_that_the_cluster_knows()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        SslStreamCertificateContext first = await GetAsync(manager, "localhost");
        Assert.Same(first, await GetAsync(manager, "localhost", "m1"));
        SslStreamCertificateContext second = await GetAsync(manager, "192.0.2.7", "::1");
        foreach (string name in new[] { "localhost", "m1", "127.0.0.1", "192.0.2.7", "::1" })
            Assert.True(second.TargetCertificate.MatchesHostname(name), name);
        Assert.False(second.TargetCertificate.MatchesHostname("m2"));
        Assert.Equal(manager.Node.Id, CertificateIdentity.TryRead(second.TargetCertificate)!.NodeId);
    }

    [Fact]
    public async Task Follows_an_exchange_of_the_root_and_is_believed_by_who_knows_the_one_before()
    {
        await using RotatedCluster cluster = await RotatedCluster.StartAsync();
        X509Certificate2 before = cluster.Manager.Root;
        SslStreamCertificateContext old = await GetAsync(cluster.Manager, "localhost");
        X509Certificate2 after = X509CertificateLoader.LoadCertificate((await cluster.RotateAsync()).CertificateDer.Span);

        SslStreamCertificateContext shown = await GetAsync(cluster.Manager, "localhost");
        Assert.NotSame(old, shown);
        DateTime now = TimeProvider.System.GetUtcNow().UtcDateTime;
        Assert.Equal(2, CertificateChain.Length(shown.TargetCertificate, [], [after], now, out _));
        Assert.Equal(3, CertificateChain.Length(shown.TargetCertificate, shown.IntermediateCertificates, [before], now, out _));
    }

    private static async Task<SslStreamCertificateContext> GetAsync(RunningManager manager, params string[] addresses) =>
        (await manager.Role.CertifyAsync(addresses, CancellationToken.None)).Value;
}
