using Cluster.Api.Roles;
using Cluster.Api.V1;
using Cluster.UnitTests.Node.Lifecycle;
using Grpc.Core;
using Xunit;
using static Cluster.UnitTests.Scopes.ScopedManager;
using static Cluster.UnitTests.Scopes.TwoStacks;
using ControlClient = Cluster.Api.V1.Control.ControlClient;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Scopes;

/// <summary>A stack that a scoped identity makes follow Git gets no more than that identity's rights.</summary>
public sealed class ScopedGitTests
{
    /// <summary>Nothing listens there.</summary>
    private const string Url = "https://127.0.0.1:1/shop.git";

    [Fact]
    public async Task A_source_cannot_reach_the_leader_or_the_secrets_of_others()
    {
        await using ScopedManager cluster = await StartAsync();
        GitStacks.GitStacksClient git = new(await cluster.ConnectAsync());

        await AssertDeniedAsync(Follow(git, Foreign, new() { Url = Url }), "--stack canary");
        await AssertDeniedAsync(
            Follow(git, Own, new() { Url = Url, Secret = "canary_key" }),
            "--grant secret:canary_key"
        );
        await AssertDeniedAsync(
            Follow(git, Own, new() { Url = Url, WebhookSecret = "canary_key" }),
            "--grant secret:canary_key"
        );
        await AssertDeniedAsync(
            Follow(git, Own, new() { Url = Url, AllowHostAccess = true }),
            "allow_host_access reaches the host"
        );
        await AssertDeniedAsync(Follow(git, Own, new() { Url = Url }), "the Git server 127.0.0.1:1 reaches the host");
        await AssertDeniedAsync(
            Follow(git, Own, new() { Url = "git@localhost:shop.git" }),
            "the Git server localhost reaches the host"
        );
        await AssertDeniedAsync(
            Follow(git, Own, new() { Url = "file:///srv/shop.git" }),
            "is not allowed",
            StatusCode.InvalidArgument
        );
    }

    [Fact]
    public async Task The_stack_remembers_a_scoped_follower_until_somebody_else_sets_the_source()
    {
        await using ScopedManager cluster = await StartAsync();
        GitStacks.GitStacksClient git = new(await cluster.ConnectAsync(UserRole.Operator, Own, "host"));

        Assert.NotEmpty((await Follow(git, Own, new() { Url = Url, Files = { "compose.yml" } })).Git.Follower);
        Assert.Empty(
            (await Follow(new(cluster.Root), Own, new() { Url = Url, Files = { "compose.yml" } })).Git.Follower
        );
    }

    [Fact]
    public async Task The_calls_of_a_sync_have_the_scope_of_its_follower_until_that_is_revoked()
    {
        await using NodeDaemon daemon = await NodeDaemon.StartAsync();
        await daemon.InitAsync();
        TwoStacks stacks = await DeployAsync(daemon.Control);
        string follower = Cluster.Model.Identities.IdentityId.Of(await stacks.IssueAsync(UserRole.Operator)).ToString();
        Metadata headers = new() { { GitSyncOptions.FollowerHeader, follower } };
        ControlClient root = daemon.Control;
        StackSpec greedy = StackOf(Own);
        greedy.Services[0].Container.Files[0].Name = "canary_key";

        await root.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf(Own) }, headers);
        await AssertDeniedAsync(
            root.DeployStackAsync(new() { RequestId = NextRequest, Spec = greedy }, headers),
            "--grant secret:canary_key"
        );
        await AssertDeniedAsync(root.GetJoinTokensAsync(new(), headers), "GetJoinTokens is denied");

        await using Cluster.Rpc.RpcChannel socket = new(new() { Address = Cluster.Rpc.RpcAddress.Unix(daemon.Socket) });
        await new Cluster.Api.V1.Identities.IdentitiesClient(socket).RevokeIdentitiesAsync(
            new() { RequestId = NextRequest, Name = "ci" }
        );
        await AssertDeniedAsync(
            root.DeployStackAsync(new() { RequestId = NextRequest, Spec = StackOf(Own) }, headers),
            "was revoked"
        );
    }

    private static AsyncUnaryCall<Stack> Follow(GitStacks.GitStacksClient git, string stack, GitSource source) =>
        git.FollowGitAsync(
            new()
            {
                RequestId = NextRequest,
                Stack = stack,
                Source = source,
            }
        );
}
