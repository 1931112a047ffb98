using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Model.Certificates;
using Cluster.Model.Ids;
using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using UserRole = Cluster.Api.V1.UserRole;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.Manager;

/// <summary>People's certificates, over real TLS: readers look, operators change what runs, administrators give rights, and none is a node.</summary>
public sealed class UserCertificateTests
{
    private UInt128 _requests;

    [Fact]
    public async Task A_reader_looks_and_changes_nothing()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        await using RpcChannel channel = manager.Connect(await IssueAsync(manager, "rita", UserRole.Reader));
        ControlClient control = new(channel);

        Assert.Single((await control.ListNodesAsync(new ListNodesRequest())).Nodes);
        RpcException error = await Assert.ThrowsAsync<RpcException>(async () => await control.GetJoinTokensAsync(new GetJoinTokensRequest()));
        Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);
        Assert.Contains("rita is not an administrator", error.Status.Detail, StringComparison.Ordinal);
        error = await Assert.ThrowsAsync<RpcException>(async () => await control.CreateServiceAsync(Service("no")));
        Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);
        Assert.Contains("rita has read-only access", error.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operator_changes_and_is_no_node()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        X509Certificate2 certificate = await IssueAsync(manager, "olga", UserRole.Operator);
        await using RpcChannel channel = manager.Connect(certificate);

        await new ControlClient(channel).CreateServiceAsync(Service("by-olga"));
        Assert.Equal(["by-olga"], await manager.ServiceNamesAsync());

        RpcException error = await Assert.ThrowsAsync<RpcException>(
            async () => await new Managers.ManagersClient(channel).AnnounceAsync(new AnnounceRequest()));
        Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        error = await Assert.ThrowsAsync<RpcException>(async () => await new V1.CertificateAuthority.CertificateAuthorityClient(channel)
            .IssueNodeCertificateAsync(new IssueNodeCertificateRequest { CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)) }));
        Assert.Equal(StatusCode.Unauthenticated, error.StatusCode);
        StreamAnswer answer = await manager.AskAsPeerAsync(certificate);
        Assert.False(answer.Accepted);
        Assert.StartsWith("user olga is not a node", answer.Refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", UserRole.Reader, 0L, "name")]
    [InlineData("a b", UserRole.Reader, 0L, "name")]
    [InlineData("ann", UserRole.Unspecified, 0L, "role")]
    [InlineData("ann", UserRole.Reader, 1L, "lifetime")]
    public async Task Refuses_what_cannot_be_issued(string name, UserRole role, long lifetime, string field)
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        RpcException error = await Assert.ThrowsAsync<RpcException>(() => IssueAsync(manager, name, role, lifetime));
        Assert.Equal(StatusCode.InvalidArgument, error.StatusCode);
        Assert.Contains(field, error.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Takes_an_operators_change_on_a_follower_too()
    {
        await using RunningManager first = await RunningManager.StartAsync();
        await using RunningManager second = await first.AddAsync();
        X509Certificate2 certificate = await IssueAsync(second, "olga", UserRole.Operator);
        foreach (RunningManager manager in new[] { first, second })
        {
            await using RpcChannel channel = manager.Connect(certificate);
            await new ControlClient(channel).CreateServiceAsync(Service($"through-{manager.Node.Id}"));
        }

        Assert.Equal(2, (await first.ServiceNamesAsync()).Length);
    }

    [Fact]
    public async Task An_operator_makes_no_manager()
    {
        await using RunningManager first = await RunningManager.StartAsync();
        await using RunningManager second = await first.AddAsync();
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string worker = CertificateIdentity.TryRead(await first.JoinWorkerAsync(key))!.NodeId.ToString();

        // One of the two hands the call on to the other.
        foreach (RunningManager manager in new[] { first, second })
        {
            await using RpcChannel channel = manager.Connect(await IssueAsync(manager, "olga", UserRole.Operator));
            await UpdateAsync(channel, worker, spec => spec.Availability = NodeAvailability.Drain);
            RpcException error = await Assert.ThrowsAsync<RpcException>(() => UpdateAsync(channel, worker, spec => spec.Role = NodeRole.Manager));
            Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);
            Assert.Contains("olga is not an administrator", error.Status.Detail, StringComparison.Ordinal);
            await UpdateAsync(channel, worker, spec => spec.Availability = NodeAvailability.Active);
        }

        foreach (RunningManager manager in new[] { first, second })
        {
            await using RpcChannel channel = manager.Connect(await IssueAsync(manager, "anna", UserRole.Administrator));
            await UpdateAsync(channel, worker, spec => spec.Role = NodeRole.Manager);
            await UpdateAsync(channel, worker, spec => spec.Role = NodeRole.Worker);
        }
    }

    [Fact]
    public async Task Nobody_issues_a_certificate_that_outlives_their_own()
    {
        await using RunningManager manager = await RunningManager.StartAsync();
        X509Certificate2 own = await IssueAsync(manager, "anna", UserRole.Administrator, TimeSpan.FromDays(2).Ticks);
        await using RpcChannel channel = manager.Connect(own);

        Assert.Equal(own.NotAfter, (await ByAsync(lifetime: default)).NotAfter);
        Assert.True((await ByAsync(TimeSpan.FromDays(1))).NotAfter < own.NotAfter);
        RpcException error = await Assert.ThrowsAsync<RpcException>(() => ByAsync(TimeSpan.FromDays(3)));
        Assert.Equal(StatusCode.PermissionDenied, error.StatusCode);
        Assert.Contains("cannot outlive your own", error.Status.Detail, StringComparison.Ordinal);

        async Task<X509Certificate2> ByAsync(TimeSpan lifetime)
        {
            using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            return X509CertificateLoader.LoadCertificate((await new ControlClient(channel).IssueUserCertificateAsync(new IssueUserCertificateRequest
            {
                CsrDer = ByteString.CopyFrom(RunningManager.Csr(key)), Name = "bert", Role = UserRole.Administrator, LifetimeTicks = lifetime.Ticks,
            })).CertificateDer.Span);
        }
    }

    private async Task UpdateAsync(RpcChannel channel, string id, Action<NodeSpec> change)
    {
        ControlClient control = new(channel);
        while (true)
        {
            Cluster.Api.V1.Node node = (await control.GetNodeAsync(new GetNodeRequest { Node = id })).Node;
            change(node.Spec);
            UpdateNodeRequest request = new() { RequestId = Base36.Format(++_requests), NodeId = id, Version = node.Meta.Version, Spec = node.Spec };
            try
            {
                await control.UpdateNodeAsync(request);
                return;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Aborted)
            {
                // Something else about the node has changed meanwhile.
            }
        }
    }

    private static CreateServiceRequest Service(string name) => new()
    {
        RequestId = Base36.Format((UInt128)(uint)name.GetHashCode(StringComparison.Ordinal) + 1),
        Spec = new ServiceSpec { Name = name, Container = new ContainerSpec { Image = "lab/web:1" }, Replicas = 0 },
    };

    private static Task<X509Certificate2> IssueAsync(RunningManager manager, string name, UserRole role, long lifetime = 0) =>
        manager.IssueUserAsync(name, role, new TimeSpan(lifetime));
}
