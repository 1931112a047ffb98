using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Manager.CertificateAuthority;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using AuditClient = Cluster.Api.V1.Audit.AuditClient;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using IdentitiesClient = Cluster.Api.V1.Identities.IdentitiesClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Identities;

/// <summary>Two managers over real TLS. The users are connected to the follower.</summary>
public sealed class RevocationTests : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private RunningManager _leader = null!;
    private RunningManager _follower = null!;
    private RpcChannel _root = null!;

    public async Task InitializeAsync()
    {
        _leader = await RunningManager.StartWithFailoverAsync();
        _follower = await _leader.AddAsync();
        _root = _leader.Connect(_leader.ManagerCertificate);
    }

    public async Task DisposeAsync()
    {
        await _root.DisposeAsync();
        await _follower.DisposeAsync();
        await _leader.DisposeAsync();
    }

    [Fact]
    public async Task Ends_the_open_streams_of_one_user_on_another_manager()
    {
        await using RpcChannel ann = _follower.Connect(await _follower.IssueUserAsync("ann", UserRole.Operator));
        await using RpcChannel bob = _follower.Connect(await _follower.IssueUserAsync("bob", UserRole.Operator));
        using AsyncServerStreamingCall<WatchBatch> annsWatch = await WatchAsync(ann);
        using AsyncServerStreamingCall<WatchBatch> bobsWatch = await WatchAsync(bob);

        Assert.Equal(1, (await RevokeAsync(_root, new() { Name = "ann" })).Revoked);

        AssertRevoked(await EndOfAsync(annsWatch));
        AssertRevoked(await Assert.ThrowsAsync<RpcException>(() => ReadAsync(ann)));
        await _leader.CreateServiceAsync("web", NodeDaemon.NextRequest());
        Assert.True(await bobsWatch.ResponseStream.MoveNext().WaitAsync(Patience));
        await ReadAsync(bob);
    }

    [Fact]
    public async Task A_certificate_without_a_record_is_listed_once_used_and_stays_revoked_when_its_name_returns()
    {
        await using RpcChannel used = _follower.Connect(Unrecorded("ann", isScoped: false));
        await using RpcChannel unused = _follower.Connect(Unrecorded("ann", isScoped: false));
        await ReadAsync(used);
        await NodeDaemon.UntilAsync(async () => (await ListAsync()).Count == 1);
        Assert.Equal(IdentitySource.Unrecorded, Assert.Single(await ListAsync()).Identity.Origin);

        await RevokeAsync(_root, new() { Name = "ann" });
        await using RpcChannel again = _follower.Connect(await _leader.IssueUserAsync("ann", UserRole.Operator));

        await ReadAsync(again);
        AssertRevoked(await Assert.ThrowsAsync<RpcException>(() => ReadAsync(used)));
        AssertRevoked(await Assert.ThrowsAsync<RpcException>(() => ReadAsync(unused)));
    }

    [Fact]
    public async Task A_scoped_certificate_is_worthless_without_its_record()
    {
        await using RpcChannel channel = _follower.Connect(Unrecorded("ci", isScoped: true));
        RpcException error = await Assert.ThrowsAsync<RpcException>(() => ReadAsync(channel));
        Assert.Equal(StatusCode.Unauthenticated, error.StatusCode);
        Assert.Contains("no record of the scoped certificate", error.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_scope_that_shrinks_ends_open_streams_and_one_that_grows_does_not()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        IssueUserCertificateResponse issued = await new ControlClient(_root).IssueUserCertificateAsync(
            new()
            {
                Name = "ci",
                Role = UserRole.Reader,
                Stacks = { "shop" },
                CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)),
            }
        );
        await using RpcChannel ci = _follower.Connect(RunningManager.CertificateOf(issued.CertificateDer.Span, key));
        using AsyncServerStreamingCall<WatchBatch> watch = await WatchAsync(ci);
        Task<RpcException> end = EndOfAsync(watch);
        IdentitiesClient identities = new(_root);

        await identities.UpdateIdentitiesAsync(
            new()
            {
                RequestId = NodeDaemon.NextRequest(),
                Name = "ci",
                Add = new() { Stacks = { "blog" } },
            }
        );
        Assert.Equal(
            ["blog", "shop"],
            (await new IdentitiesClient(ci).GetOwnIdentityAsync(new())).Identity.Scope.Stacks
        );
        Assert.False(end.IsCompleted);

        await identities.UpdateIdentitiesAsync(
            new()
            {
                RequestId = NodeDaemon.NextRequest(),
                Name = "ci",
                Remove = new() { Stacks = { "shop" } },
            }
        );
        Assert.Contains("changed the scope of your identity", (await end).Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_administrator_revokes_herself_through_the_follower_and_learns_what_she_issued()
    {
        await using RpcChannel ann = _follower.Connect(await _leader.IssueUserAsync("ann", UserRole.Administrator));
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await new ControlClient(ann).IssueUserCertificateAsync(
            new()
            {
                Name = "spare",
                Role = UserRole.Administrator,
                CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)),
            }
        );

        RevokeIdentitiesResponse response = await RevokeAsync(ann, new() { Name = "ann" });

        Assert.Equal("spare", Assert.Single(response.IssuedByRevoked).Name);
        Assert.Equal("spare", Assert.Single(await ListAsync(), one => one.IssuerRevoked).Identity.Name);
        ListAuditEventsResponse trail = await new AuditClient(_root).ListAuditEventsAsync(new() { Users = { "ann" } });
        Assert.Equal(["identity.issue", "identity.revoke"], trail.Events.Select(one => one.Action));
    }

    [Fact]
    public async Task A_denial_on_the_follower_reaches_the_trail()
    {
        await using RpcChannel rita = _follower.Connect(await _leader.IssueUserAsync("rita", UserRole.Reader));
        await ReadAsync(rita);
        await Assert.ThrowsAsync<RpcException>(() => RevokeAsync(rita, new() { All = true }));

        ListAuditEventsRequest denials = new() { Kinds = { AuditEventKind.Denied }, Users = { "rita" } };
        await NodeDaemon.UntilAsync(async () =>
            (await new AuditClient(_root).ListAuditEventsAsync(denials)).Events.Count > 0
        );
        AuditEvent denial = Assert.Single((await new AuditClient(_root).ListAuditEventsAsync(denials)).Events);
        Assert.Equal(("RevokeIdentities", "127.0.0.1"), (denial.Action, denial.Address));
    }

    [Fact]
    public async Task A_manager_without_a_leader_stops_serving_users_until_it_has_one_again()
    {
        await using RpcChannel ann = _follower.Connect(await _leader.IssueUserAsync("ann", UserRole.Operator));
        using AsyncServerStreamingCall<WatchBatch> watch = await WatchAsync(ann);

        await _leader.StopAsync();
        RpcException end = await EndOfAsync(watch);
        Assert.Equal(StatusCode.Unavailable, end.StatusCode);
        Assert.Contains("cannot tell whether an identity was revoked", end.Status.Detail, StringComparison.Ordinal);
        await new Managers.ManagersClient(ann).DescribeManagerAsync(new());

        await _leader.RestartAsync();
        await NodeDaemon.UntilAsync(async () => await Record.ExceptionAsync(() => ReadAsync(ann)) is null);
    }

    internal static void AssertRevoked(RpcException error)
    {
        Assert.Contains("was revoked", error.Status.Detail, StringComparison.Ordinal);
        Assert.Equal(StatusCode.Unauthenticated, error.StatusCode);
    }

    private static async Task ReadAsync(RpcChannel channel) =>
        await new IdentitiesClient(channel).GetOwnIdentityAsync(new());

    private static async Task<RevokeIdentitiesResponse> RevokeAsync(
        RpcChannel channel,
        RevokeIdentitiesRequest request
    ) =>
        await new IdentitiesClient(channel).RevokeIdentitiesAsync(
            new(request) { RequestId = NodeDaemon.NextRequest() }
        );

    private static async Task<AsyncServerStreamingCall<WatchBatch>> WatchAsync(RpcChannel channel)
    {
        AsyncServerStreamingCall<WatchBatch> watch = new Watch.WatchClient(channel).Watch(
            new() { Kinds = { WatchKind.Service } }
        );
        Assert.True(await watch.ResponseStream.MoveNext());
        return watch;
    }

    private static Task<RpcException> EndOfAsync(AsyncServerStreamingCall<WatchBatch> watch) =>
        Assert.ThrowsAsync<RpcException>(() => watch.ResponseStream.MoveNext().WaitAsync(Patience));

    private async Task<IList<ListedIdentity>> ListAsync() =>
        (await new IdentitiesClient(_root).ListIdentitiesAsync(new())).Identities;

    /// <summary>Signs a certificate as earlier releases did, or as a cluster did whose later state is lost.</summary>
    private X509Certificate2 Unrecorded(string name, bool isScoped)
    {
        ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        Cluster.Model.Certificates.UserIdentity user = new(
            _leader.Cluster.Id,
            name,
            Cluster.Model.Certificates.UserRole.Operator
        )
        {
            IsScoped = isScoped,
        };
        return RunningManager.CertificateOf(
            RootAuthorityIssuer
                .Issue(
                    _leader.Cluster.Root,
                    new PublicKey(key),
                    user,
                    TimeProvider.System.GetUtcNow(),
                    TimeSpan.FromDays(1)
                )
                .AsSpan(),
            key
        );
    }
}
