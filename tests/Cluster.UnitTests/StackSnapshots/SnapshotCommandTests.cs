using System.Collections.Concurrent;
using Cluster.Api.V1;
using Cluster.Cli.Stacks.Snapshots;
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
    [InlineData("stack deploy --snapshot --git https://git.invalid/app app", "--snapshot cannot be used with --git")]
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

    [Fact]
    public async Task A_failed_snapshot_deploys_nothing_and_leaves_no_other()
    {
        NodeWithFullVolume node = new();
        await using FakeDaemon daemon = await FakeDaemon.StartAsync(VolumeData.BindService(node));
        daemon.Input = File;
        daemon.Control.AcceptsSnapshot = true;
        daemon.Control.StackChanges.Add(new StackChange { Name = "app_db" });

        CliResult result = await daemon.RunAsync(Deploy.Split(' '));

        Assert.Contains(
            "the snapshot of volume app_full on w1 failed: no space",
            result.Error,
            StringComparison.Ordinal
        );
        Assert.Equal(VolumeAction.RemoveSnapshot, node.LastActions["app_good"]);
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
            Name = "app",
            Revision = new() { Number = 3 },
        };
        stack.Snapshots.Add(new StackSnapshot { Name = SnapshotRetention.NewName("app", 2, 0xabcd) });
        Assert.Equal(expires, SnapshotRetention.IsExpired(stack, snapshot));
    }

    private sealed class NodeWithFullVolume : VolumeData.VolumeDataBase
    {
        public ConcurrentDictionary<string, VolumeAction> LastActions { get; } = new();

        public override Task ListNodeVolumes(
            ListNodeVolumesRequest request,
            IServerStreamWriter<NodeVolumes> responseStream,
            ServerCallContext context
        )
        {
            string[] names = ["app_good", "app_full"];
            NodeVolumes node = new() { NodeId = "w1", NodeName = "w1" };
            node.Volumes.Add(
                names.Select(static name => new Volume
                {
                    Name = name,
                    Identity = new() { Id = name },
                })
            );
            return responseStream.WriteAsync(node);
        }

        public override async Task RunOnVolume(
            IAsyncStreamReader<ExecInput> requestStream,
            IServerStreamWriter<ExecOutput> responseStream,
            ServerCallContext context
        )
        {
            await requestStream.MoveNext(context.CancellationToken);
            VolumeRequest request = VolumeRequest.Parser.ParseFrom(requestStream.Current.Start.VolumeRequest);
            LastActions[request.Volume] = request.Action;
            bool fails = request is { Action: VolumeAction.Take, Volume: "app_full" };
            await responseStream.WriteAsync(fails ? new() { Error = "no space" } : new() { ExitCode = 0 });
        }
    }
}
