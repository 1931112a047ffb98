using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using StackRecord = Cluster.Model.Objects.StackRecord;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>Commands that delete what nothing brings back ask on a terminal, and never in a script.</summary>
public sealed class DataLossPromptTests : IAsyncLifetime
{
    private const string VolumeQuestion =
        "This deletes volume data with the data that a service has stored in it. Continue?";
    private const string StackQuestion =
        "The data of stack shop stays, but this deletes secrets that it may need: shop_password. Continue?";
    private const string LeaveQuestion = "Without another manager or a backup, the cluster is lost. Continue?";

    private readonly NodeVolumes _volumes = new()
    {
        NodeId = Records.M1,
        NodeName = "m1",
        Volumes = { new Volume { Name = "data" } },
        Claimed = { "data" },
    };

    private FakeDaemon _daemon = null!;

    private bool HasDeleted =>
        _daemon.Volumes.All.Count == 0 || _daemon.Node.Left is not null || _daemon.Control.Stacks[0].Removing;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync(VolumeData.BindService(new OneNode(_volumes)));
        _daemon.IsInputTerminal = true;
        _daemon.IsTerminal = true;
        _daemon.Node.NodeId = Records.M1;
        _daemon.Node.Role = NodeRole.Manager;
        _daemon.Volumes.All["data"] = [];
        AddStack();
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData("volume rm data", VolumeQuestion)]
    [InlineData("stack rm --detach shop", StackQuestion)]
    [InlineData("node leave --force", LeaveQuestion)]
    public async Task Deletes_only_after_a_yes(string command, string question)
    {
        _daemon.Input = "\n";
        Assert.Contains(question, await _daemon.FailAsync(command.Split(' ')), StringComparison.Ordinal);
        Assert.False(HasDeleted);

        _daemon.Input = "y\n";
        await _daemon.OkAsync(command.Split(' '));
        Assert.True(HasDeleted);
    }

    [Theory]
    [InlineData("volume rm data", false)]
    [InlineData("volume rm --yes data", true)]
    [InlineData("volume rm --force data", true)]
    [InlineData("stack rm --detach shop", false)]
    [InlineData("stack rm --detach --yes shop", true)]
    [InlineData("node leave --force", false)]
    [InlineData("node leave --force --yes", true)]
    public async Task Does_not_ask_a_script_or_with_the_flag(string command, bool isInputTerminal)
    {
        _daemon.IsInputTerminal = isInputTerminal;

        await AssertDeletesUnaskedAsync(command);
    }

    [Theory]
    [InlineData("volume rm data")]
    [InlineData("stack rm --detach shop")]
    [InlineData("node leave --force")]
    public async Task Does_not_ask_about_a_plain_volume_a_stack_without_data_or_a_worker(string command)
    {
        _volumes.Claimed.Clear();
        _daemon.Control.Services[0].Spec.Container.Mounts.Clear();
        _daemon.Node.Role = NodeRole.Worker;

        await AssertDeletesUnaskedAsync(command);
    }

    [Fact]
    public async Task Names_the_replicas_and_snapshots_that_go_with_a_volume()
    {
        _volumes.Managed.Add("data");
        _volumes.Snapshots.Add(new NodeSnapshot { Volume = "data", Name = "before-upgrade" });
        _daemon.Input = "n\n";

        Assert.Contains(
            "and its replicas and its snapshot.",
            await _daemon.FailAsync("volume", "rm", "data"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Force_does_not_report_the_volume_of_another_node_as_removed()
    {
        _volumes.NodeId = Records.W1;
        _volumes.NodeName = "w1";
        _daemon.Volumes.All.Clear();

        CliResult result = await _daemon.RunAsync("volume", "rm", "--force", "data");

        Assert.Equal(new CliResult(1, "", "cluster: volume data is on w1: add --node w1\n"), result);
    }

    private async Task AssertDeletesUnaskedAsync(string command)
    {
        CliResult result = await _daemon.RunAsync(command.Split(' '));

        Assert.DoesNotContain("[y/N]", result.Error, StringComparison.Ordinal);
        Assert.Equal(0, result.ExitCode);
        Assert.True(HasDeleted);
    }

    private void AddStack()
    {
        Service db = Records.Web();
        db.Spec.Labels[StackRecord.Label] = "shop";
        db.Spec.Container.Mounts.Add(
            new Mount
            {
                Type = MountType.Volume,
                Source = "shop_data",
                Target = "/data",
            }
        );
        foreach (string name in (string[])["shop_password", "external"])
        {
            db.Spec.Container.Files.Add(
                new FileReference
                {
                    Kind = FileKind.Secret,
                    Name = name,
                    Target = name,
                }
            );
            _daemon.Control.Files.Add(Records.File(FileKind.Secret, name));
        }

        _daemon.Control.Files[0].Labels[StackRecord.Label] = "shop";
        _daemon.Control.Services.Add(db);
        _daemon.Control.Counts.Add(new ServiceCounts());
        _daemon.Control.Stacks.Add(new Stack { Id = "00000000000000000000000k1", Name = "shop" });
    }

    private sealed class OneNode(NodeVolumes volumes) : VolumeData.VolumeDataBase
    {
        public override Task ListNodeVolumes(
            ListNodeVolumesRequest request,
            IServerStreamWriter<NodeVolumes> responseStream,
            ServerCallContext context
        ) => responseStream.WriteAsync(volumes);
    }
}
