using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Client.Contexts;
using Cluster.Model;
using Cluster.Rpc;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Node.Lifecycle;
using Grpc.Core;
using Xunit;
using IdentitiesClient = Cluster.Api.V1.Identities.IdentitiesClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Identities;

/// <summary>Uses and revokes the certificates that a release has issued, on a manager that has that release's state.</summary>
internal static class ReleasedIdentities
{
    /// <param name="node">The manager.</param>
    /// <param name="directory">Has the identities of the operator ops and of the reader viewer.</param>
    /// <param name="areRecorded">Whether the release kept a record of each certificate.</param>
    public static async Task CheckAsync(NodeDaemon node, string directory, bool areRecorded)
    {
        await NodeDaemon.UntilAsync(async () =>
            (await node.Control.GetClusterAsync(new())).Cluster.FeatureLevel >= FeatureLevels.Third
        );
        IdentityBundle bundle = IdentityBundle.Read(Path.Combine(directory, "ops.cluster.pem"));
        await using RpcChannel ops = Connect(
            node,
            X509Certificate2.CreateFromPem(bundle.CertificatePem, bundle.KeyPem)
        );
        string password = (await File.ReadAllTextAsync(Path.Combine(directory, "viewer.password"))).Trim();
        await using RpcChannel viewer = Connect(
            node,
            X509CertificateLoader.LoadPkcs12FromFile(Path.Combine(directory, "viewer.p12"), password)
        );

        Assert.Equal(UserRole.Operator, (await OwnAsync(ops)).Role);
        if (areRecorded)
        {
            Assert.Equal(UserRole.Reader, (await OwnAsync(viewer)).Role);
        }
        else
        {
            await CheckOnlyUsedAreKnownAsync(node);
        }

        Assert.Equal(0, (await RunAsync(node, "revoke", "--force", "viewer")).ExitCode);
        RevocationTests.AssertRevoked(await Assert.ThrowsAsync<RpcException>(() => OwnAsync(viewer)));
        await OwnAsync(ops);

        Assert.Equal(0, (await RunAsync(node, "revoke", "ops")).ExitCode);
        RevocationTests.AssertRevoked(await Assert.ThrowsAsync<RpcException>(() => OwnAsync(ops)));
    }

    private static async Task CheckOnlyUsedAreKnownAsync(NodeDaemon node)
    {
        await NodeDaemon.UntilAsync(async () =>
            (await RunAsync(node, "ls", "--format", "{{.Name}} {{.Origin}} {{.Status}}")).Output
            == "ops unrecorded valid\n"
        );

        // The viewer has not been used, so its name is not known.
        Assert.Contains("add --force", (await RunAsync(node, "revoke", "viewer")).Error, StringComparison.Ordinal);
    }

    private static Task<CliResult> RunAsync(NodeDaemon node, params string[] arguments) =>
        CliResult.OfAsync(["--socket", node.Socket, "cert", .. arguments]);

    private static async Task<StoredIdentity> OwnAsync(RpcChannel channel) =>
        (await new IdentitiesClient(channel).GetOwnIdentityAsync(new())).Identity;

    /// <summary>The manager's certificate is valid only by the manager's clock, so the client does not check it.</summary>
    public static RpcChannel Connect(NodeDaemon node, X509Certificate2 certificate)
    {
        SslStreamCertificateContext context = SslStreamCertificateContext.Create(certificate, null, offline: true);
        return new RpcChannel(
            new RpcChannelOptions
            {
                Address = RpcAddress.Parse(node.Address),
                Tls = new RpcClientTls
                {
                    Certificate = () => context,
                    ValidateServer = static (_, server, _, _) => server is not null,
                },
            }
        );
    }
}
