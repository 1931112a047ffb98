using Cluster.Api.V1;
using Cluster.Rpc;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Grpc.Core;
using Xunit;
using static Cluster.Api.V1.Clones;
using static Cluster.Api.V1.Control;
using static Cluster.UnitTests.Scopes.TwoStacks;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Causes;

/// <summary>The trailer and its codes are part of the API, so they are spelled out.</summary>
public sealed class ErrorReasonTests
{
    [Fact]
    public async Task The_leader_and_a_follower_send_reason_codes()
    {
        await using RunningManager leader = await RunningManager.StartAsync();
        await using RunningManager follower = await leader.AddAsync();
        await using RpcChannel direct = leader.Connect(leader.ManagerCertificate);
        await using RpcChannel forwarded = follower.Connect(leader.ManagerCertificate);
        ControlClient control = new(direct);
        DeployStackRequest removed = new() { RequestId = NextRequest, Spec = StackOf("gone") };
        await control.RemoveStackAsync(
            new() { RequestId = NextRequest, StackId = (await control.DeployStackAsync(removed)).Stack.Id }
        );
        await NodeDaemon.UntilAsync(async () => (await control.ListStacksAsync(new())).Stacks.Count == 0);
        await control.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf("app") });
        await new ClonesClient(direct).CreateCloneAsync(
            new()
            {
                RequestId = NextRequest,
                Source = "app",
                Name = "copy",
            }
        );

        foreach (ControlClient client in new[] { control, new(forwarded) })
        {
            Assert.Equal("NotFound REMOVED_SINCE", await RefusalAsync(client.DeployStackAsync(removed)));
            Assert.Equal("NotFound ", await RefusalAsync(client.GetStackAsync(new() { Stack = "gone" })));
            Assert.Equal(
                "FailedPrecondition STACK_LOCKED",
                await RefusalAsync(client.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf("copy") }))
            );
        }
    }

    private static async Task<string> RefusalAsync<T>(AsyncUnaryCall<T> call)
    {
        RpcException error = await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
        return $"{error.StatusCode} {error.Trailers.GetValue("cluster-reason")}";
    }
}
