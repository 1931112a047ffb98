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

/// <summary>A stack that a scoped identity makes follow Git gets no more than the rights of its teams.</summary>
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
    public async Task A_source_keeps_the_rights_of_its_team_when_an_administrator_sets_it_again()
    {
        await using ScopedManager cluster = await StartAsync();
        GitStacks.GitStacksClient git = new(await cluster.ConnectAsync(UserRole.Operator, Own, "host"));
        GitSource source = new() { Url = Url, Files = { "compose.yml" } };

        Assert.Equal(["user.ci"], (await Follow(git, Own, source)).Git.Teams);
        Assert.Equal(["user.ci"], (await Follow(new(cluster.Root), Own, source)).Git.Teams);
        Assert.Empty((await Follow(new(cluster.Root), Foreign, source)).Git.Teams);
    }

    [Fact]
    public async Task The_calls_of_a_sync_have_the_rights_of_its_source_until_its_author_is_revoked()
    {
        await using NodeDaemon daemon = await NodeDaemon.StartAsync();
        await daemon.InitAsync();
        TwoStacks stacks = await DeployAsync(daemon.Control);
        await using Cluster.Rpc.RpcChannel author = Cluster.UnitTests.Identities.ReleasedIdentities.Connect(
            daemon,
            await stacks.IssueAsync(UserRole.Operator, Own, "host")
        );
        await Follow(new(author), Own, new() { Url = Url, Files = { "compose.yml" } });
        Metadata headers = new() { { GitSyncOptions.FollowerHeader, Own } };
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
