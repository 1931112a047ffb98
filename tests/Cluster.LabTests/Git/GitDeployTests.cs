using Cluster.LabTests.Labs;
using Cluster.LabTests.Stacks;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Git;

/// <summary>A stack follows a repository over SSH, through good commits, bad commits and changes of the leader.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class GitDeployTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const int RequestsPerSecond = 20;

    [Fact]
    public Task Pushes_go_live_and_failures_leave_a_working_release() => fixture.RunAsync(output, async (lab, ct) =>
        {
            await using ShopRepository repository = new(lab);
            await repository.StartAsync(ct);
            FollowedShop shop = new(lab, repository);
            await DeployFirstCommitAsync(shop, repository, ct);

            await using (PageLoad load = await PageLoad.StartAsync(lab, ShopRepository.WebPort, RequestsPerSecond))
            {
                await load.IsAnsweredAsync(ct);
                await PushGoodCommitAsync(shop, repository, ct);
                await PushBadCommitsAsync(shop, repository, ct);
                await load.IsAnsweredAsync(ct);
                PageReport report = await load.StopAsync();
                output.WriteLine(report.ToString());
                Assert.Empty(report.Failures);
            }

            await ChangeLeadersAsync(shop, repository, ct);
            await RollBackAsync(shop, ct);
            await RenameServiceAsync(shop, repository, ct);
            await FollowTagsAsync(shop, repository, ct);
            await RefuseHostKeyAsync(shop, repository, ct);
            await shop.RemoveAsync(ct);
        });

    /// <summary>The interval is so long that only webhooks and new leaders cause the later polls.</summary>
    private async Task DeployFirstCommitAsync(FollowedShop shop, ShopRepository repository, CancellationToken ct)
    {
        string commit = await repository.PushAsync("echo 1 >version", ct);
        await shop.CreateSecretsAsync(ct);
        CommandResult deployed = (await shop.FollowAsync("main", ["--git-interval=1h"], ct)).OrThrow();
        output.WriteLine($"{deployed.Errors}\n{deployed.Output}");
        Assert.EndsWith($"is at commit {commit[..12]}", deployed.Output, StringComparison.Ordinal);
        Assert.Contains("building image", deployed.Errors, StringComparison.Ordinal);
        CommandResult hostKey = await Command.RunAsync("ssh-keygen", ["-lf", $"{repository.Location}/host.pub"], ct);
        Assert.Contains(hostKey.OrThrow().Output.Split(' ')[1], deployed.Errors, StringComparison.Ordinal);
        await shop.ServesAsync("1", ct);
    }

    private static async Task PushGoodCommitAsync(FollowedShop shop, ShopRepository repository, CancellationToken ct)
    {
        string commit = await repository.PushAsync("echo 2 >version", ct);
        Assert.Equal("403", await shop.CallWebhookAsync(isSigned: false, ct));
        Assert.Equal("202", await shop.CallWebhookAsync(isSigned: true, ct));
        await shop.ReachesAsync(commit, "succeeded", ct);
        await shop.HasRowAsync("2", ct);
        await shop.ServesAsync("2", ct);
        CommandResult history = (await shop.RunAsync(["stack", "history", FollowedShop.Name], ct)).OrThrow();
        Assert.Matches(
            @"\bgit\b",
            Assert.Single(history.Lines, line => line.Contains(commit[..7], StringComparison.Ordinal))
        );
    }

    private async Task PushBadCommitsAsync(FollowedShop shop, ShopRepository repository, CancellationToken ct)
    {
        await repository.PushAsync("echo 'services: [' >compose.yml", ct);
        CommandResult sync = await shop.RunAsync(["stack", "git", "sync", FollowedShop.Name], ct);
        Assert.Equal(1, sync.ExitCode);
        Assert.Contains("failed: compose.yml:", sync.Errors, StringComparison.Ordinal);

        await repository.PushAsync(
            $"git reset -q --hard HEAD^; echo 'ADD http://127.0.0.1:{ShopRepository.WebPort}/version /' >>Dockerfile",
            ct
        );
        sync = await shop.RunAsync(["stack", "git", "sync", FollowedShop.Name], ct);
        Assert.Equal(1, sync.ExitCode);
        Assert.Contains("is the node's loopback", sync.Errors, StringComparison.Ordinal);

        string commit = await repository.PushAsync(
            "git reset -q --hard HEAD^; echo 3 >version; echo 'exit 7' >migrate",
            ct
        );
        await shop.CallWebhookAsync(isSigned: true, ct);
        await shop.ReachesAsync(commit, "failed", ct);
        CommandResult explained = (await shop.RunAsync(["explain", FollowedShop.Name], ct)).OrThrow();
        output.WriteLine(explained.Output);
        Assert.Matches($"commit {commit[..12]} failed: .*migrate.*rolled back to revision 2", explained.Output);
        await shop.ServesAsync("2", ct);
    }

    /// <summary>One leader is killed during the build, and the next during the migration.</summary>
    private static async Task ChangeLeadersAsync(FollowedShop shop, ShopRepository repository, CancellationToken ct)
    {
        string commit = await repository.PushAsync(
            $"""
            git reset -q --hard HEAD^
            echo 4 >version
            echo 'RUN until wget -qO- {shop.GateUrl("cgi-bin/schema.cgi?building")}; do sleep 1; done; \' >>Dockerfile
            echo '    until wget -qO- {shop.GateUrl("build")}; do sleep 1; done' >>Dockerfile
            echo 'until wget -qO- http://db/migration; do sleep 1; done' >>migrate
            """,
            ct
        );
        await shop.CallWebhookAsync(isSigned: true, ct);
        await shop.HasRowAsync("building", ct);
        await shop.ReplaceLeaderAsync(ct);
        await shop.OpenGateAsync("build", ct);

        await shop.HasRowAsync("4", ct);
        await shop.ReplaceLeaderAsync(ct);
        await shop.ServesAsync("2", ct);
        await shop.OpenGateAsync("migration", ct);
        await shop.ReachesAsync(commit, "succeeded", ct);
        await shop.ServesAsync("4", ct);
        Assert.Equal($"synced {commit}", await shop.StatusAsync("{{.State}} {{.Commit}}", ct));
    }

    private async Task RollBackAsync(FollowedShop shop, CancellationToken ct)
    {
        CommandResult rollback = (await shop.RunAsync(["stack", "rollback", FollowedShop.Name], ct)).OrThrow();
        Assert.Contains("syncing with Git is paused after a rollback", rollback.Errors, StringComparison.Ordinal);
        await shop.ServesAsync("2", ct);
        CommandResult status = (await shop.RunAsync(["stack", "git", "status", FollowedShop.Name], ct)).OrThrow();
        output.WriteLine(status.Output);
        Assert.Contains($"service {FollowedShop.Name}_web was changed", status.Output, StringComparison.Ordinal);
        Assert.Contains("paused", (await shop.RunAsync(["stack", "ls"], ct)).Output, StringComparison.Ordinal);
    }

    /// <summary>The renamed service takes over the port, which only a sync that prunes can allow.</summary>
    private static async Task RenameServiceAsync(FollowedShop shop, ShopRepository repository, CancellationToken ct)
    {
        string commit = await repository.PushAsync(
            "git reset -q --hard HEAD^; echo 5 >version; sed -i 's/^  web:/  site:/' compose.yml",
            ct
        );
        (await shop.RunAsync(["stack", "git", "resume", "--prune", FollowedShop.Name], ct)).OrThrow();
        await shop.ReachesAsync(commit, "succeeded", ct);
        await shop.ServesAsync("5", ct);
        CommandResult services = await shop.RunAsync(["stack", "services", FollowedShop.Name], ct);
        Assert.DoesNotContain($"{FollowedShop.Name}_web ", services.OrThrow().Output, StringComparison.Ordinal);
    }

    /// <summary>The branch is ahead of the release with a broken commit, which only a pre-release names.</summary>
    private static async Task FollowTagsAsync(FollowedShop shop, ShopRepository repository, CancellationToken ct)
    {
        await repository.TagAsync("v1.9.0", ct);
        await repository.PushAsync("echo 'services: [' >compose.yml", ct);
        await repository.TagAsync("v2.0.0-rc.1", ct);
        CommandResult followed = (await shop.FollowAsync("v*", ["--git-interval=1h"], ct)).OrThrow();
        Assert.EndsWith("(tag v1.9.0)", followed.Output, StringComparison.Ordinal);

        string commit = await repository.PushAsync("git reset -q --hard HEAD^; echo 6 >version", ct);
        await repository.TagAsync("v1.10.0", ct);
        Assert.Equal("202", await shop.CallWebhookAsync(isSigned: true, ct));
        await shop.ReachesAsync(commit, "succeeded", ct);
        await shop.ServesAsync("6", ct);
        Assert.Equal("synced v1.10.0", await shop.StatusAsync("{{.State}} {{.Tag}}", ct));
    }

    /// <summary>With any key but the server's own, the sync fails and the release stays.</summary>
    private static async Task RefuseHostKeyAsync(FollowedShop shop, ShopRepository repository, CancellationToken ct)
    {
        string otherKey = await File.ReadAllTextAsync($"{repository.Location}/client.pub", ct);
        CommandResult refused = await shop.FollowAsync("main", [$"--git-host-key={otherKey}"], ct);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("host key is not the known one", refused.Errors, StringComparison.Ordinal);
        await shop.ServesAsync("6", ct);
    }
}
