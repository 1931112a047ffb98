using Cluster.Agent.Volumes;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>Runs the commands against a user's snapshot on a machine that is in no cluster.</summary>
public sealed class VolumeVerifyCommandTests : IAsyncLifetime
{
    private const string Row = "{{.Role}} {{.Snapshot}} {{.Status}}: {{.Detail}}";

    private readonly SnapshotNode _node = new();
    private readonly FakeVolumes _volumes = new();
    private RpcServer _server = null!;

    private string Socket => Local("d.sock");

    public async Task InitializeAsync()
    {
        _volumes.All["db"] = [];
        _node.Run("mkdir dir; echo good-data >dir/file; echo other >other");
        await _node.Snapshots.TakeAsync("db", "one", CancellationToken.None);
        Directory.CreateDirectory(Local(""));
        VolumeRequests requests = new(_volumes, _node.Snapshots, null);
        _server = new RpcServer(
            new RpcServerOptions { Endpoints = [RpcEndpoint.Unix(Socket)], Services = [requests.Bind()] }
        );
        await _server.StartAsync(CancellationToken.None);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _node.Dispose();
    }

    [Fact]
    public async Task Reports_a_damaged_snapshot_and_fails()
    {
        CliResult sound = await RunAsync("verify", "--format", Row, "db");
        Assert.Equal((0, "snapshot one ok: \n"), (sound.ExitCode, sound.Output));

        _node.Inflict(Damage.FlippedByte, "one", "file");
        CliResult damaged = await RunAsync("verify", "--format", Row, "db");
        Assert.Equal(1, damaged.ExitCode);
        Assert.Equal("snapshot one damaged: file /dir/file does not match its checksum\n", damaged.Output);
    }

    [Fact]
    public async Task Says_that_an_old_snapshot_has_no_checksums()
    {
        _node.RemoveChecksums("one");

        CliResult result = await RunAsync("verify", "--format", "{{.Status}}", "db");
        Assert.Equal((0, "no checksums\n"), (result.ExitCode, result.Output));
    }

    [Fact]
    public async Task No_command_returns_damaged_bytes()
    {
        _node.Inflict(Damage.FlippedByte, "one", "file");
        _node.Run("echo newer >other");
        string[][] commands =
        [
            ["restore", "db", "one"],
            ["restore", "--to", "new", "db", "one"],
            ["save", "--snapshot", "one", "-o", Local("db.tar"), "db"],
            ["cp", "--snapshot", "one", "db:/dir", Local("dir")],
        ];
        foreach (string[] command in commands)
        {
            CliResult result = await RunAsync(command);
            Assert.Equal(1, result.ExitCode);
            Assert.Contains("snapshot one is damaged: file /dir/file", result.Error, StringComparison.Ordinal);
        }

        Assert.Equal("good-data\nnewer\n", _node.Run("cat dir/file other"));
        Assert.False(_node.Store.Has("new"));
        await RunAsync("cp", "--snapshot", "one", "db:/other", Local("other"));
        Assert.Equal("other\n", await File.ReadAllTextAsync(Local("other")));
    }

    [Fact]
    public async Task Accepted_damage_can_be_restored()
    {
        _node.Inflict(Damage.FlippedByte, "one", "file");
        _node.Inflict(Damage.Missing, "one", "other");

        CliResult accepted = await RunAsync("verify", "--accept-damage", "one", "--format", "{{.Status}}", "db");
        Assert.Equal((0, "accepted\n"), (accepted.ExitCode, accepted.Output));
        await RunAsync("restore", "--to", "new", "db", "one");
        Assert.Equal("good-Data\n\0\0\0\0\0\0", _node.Run("cat dir/file other", "new"));
    }

    [Theory]
    [InlineData("No such volume on this node: nope", "nope")]
    [InlineData("volume db has no snapshot nope", "--accept-damage", "nope", "db")]
    [InlineData("cannot be combined with --dry-run", "--accept-damage", "one", "--dry-run", "db")]
    [InlineData("cannot be combined with --dry-run", "--accept-damage", "one", "--check-only", "db")]
    [InlineData("unknown field 'Size'", "--format", "{{.Size}}", "db")]
    public async Task Says_why_not(string reason, params string[] arguments)
    {
        CliResult result = await RunAsync(["verify", .. arguments]);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    private string Local(string name) => Path.Combine(_node.Root, ".local", name);

    private Task<CliResult> RunAsync(params string[] arguments) =>
        CliResult.OfAsync(["--socket", Socket, "volume", .. arguments]);
}
