using System.Collections.Concurrent;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Manager.StackOperations;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.StackSnapshots;

public sealed class SnapshotCommandTests
{
    private const string Deploy = "stack deploy --snapshot --resolve-image never -c - app";
    private const string File =
        "services: {db: {image: db, volumes: ['good:/a', 'full:/b']}}\nvolumes: {good: {}, full: {}}";

    [Theory]
    [InlineData("stack rollback --dry-run app", "--dry-run needs --with-data")]
    [InlineData("stack rollback --with-data --abort --dry-run app", "--dry-run cannot be used with --abort")]
    [InlineData(
        "stack deploy --snapshot --git https://git.invalid/app -c stack.yml app",
        "until all managers run this version"
    )]
    [InlineData("stack rollback --with-data app", "until all managers run this version")]
    [InlineData(Deploy, "until all managers run this version")]
    public async Task Refuses_flags_that_would_have_no_effect(string line, string reason)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Input = File;
        daemon.Control.Stacks.Add(new Stack { Id = "00000000000000000000000k1", Name = "app" });

        Assert.Contains(reason, await daemon.FailAsync(line.Split(' ')), StringComparison.Ordinal);
        Assert.All(daemon.Control.Changes, static sent => Assert.True(sent is DeployStackRequest { DryRun: true }));
    }

    [Theory]
    [InlineData("stack-app-r1-0000abcd", true)]
    [InlineData("stack-app-r2-0000abcd", false)]
    [InlineData("stack-app-r3-0000abcd", false)]
    [InlineData("stack-app-r1-r1-0000abcd", false)]
    [InlineData("stack-app-r1-mine", false)]
    [InlineData("before-rollback-20260101-000000-7", false)]
    public void Only_unlisted_snapshots_of_earlier_deployments_expire(string snapshot, bool expires)
    {
        Stack stack = new()
        {
            Id = "00000000000000000000000k1",
            Name = "app",
            Revision = new() { Number = 3 },
        };
        stack.Snapshots.Add(new StackSnapshot { Name = SnapshotRetention.NewName("app", 2, 0xabcd) });
        Assert.Equal(expires, SnapshotRetention.IsExpired(stack.ToModel(), snapshot));
    }
}
