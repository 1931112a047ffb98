using Cluster.Agent.Volumes;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>Runs the commands against the real snapshots of a machine that is in no cluster.</summary>
public sealed class VolumeDataCommandTests : IAsyncLifetime
{
    private readonly SnapshotNode _node = new();
    private readonly FakeVolumes _volumes = new();
    private RpcServer _server = null!;

    private string Socket => Local("d.sock");

    public async Task InitializeAsync()
    {
        _volumes.All["db"] = [];
        _node.Run("echo 1 >file");
        Directory.CreateDirectory(Local(""));
        VolumeRequests requests = new(_volumes, _node.Snapshots, null);
        _server = new RpcServer(
            new RpcServerOptions { Endpoints = [RpcEndpoint.Unix(Socket)], Services = [requests.Bind()] });
        await _server.StartAsync(CancellationToken.None);
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        _node.Dispose();
    }

    [Fact]
    public async Task Takes_lists_restores_and_removes_snapshots()
    {
        Assert.Equal("one\n", await OkAsync("snapshot", "create", "db", "one"));
        _node.Run("echo 2 >file");
        await OkAsync("restore", "--to", "old", "db", "one");
        Assert.Equal(("2\n", "1\n"), (_node.Run("cat file"), _node.Run("cat file", "old")));

        await OkAsync("restore", "db", "one");
        string kept = (await OkAsync("snapshot", "ls", "-q", "db")).Split('\n')[1];
        await OkAsync("cp", "--snapshot", kept, "db:/file", Local("kept"));
        Assert.Equal(("1\n", "2\n"), (_node.Run("cat file"), await File.ReadAllTextAsync(Local("kept"))));

        await OkAsync("snapshot", "rm", "db", kept);
        Assert.Equal("db one 2B\n", await OkAsync("snapshot", "ls", "--format", "{{.Volume}} {{.Name}} {{.Size}}"));
        await OkAsync("rm", "db");
        Assert.Equal("", await OkAsync("snapshot", "ls", "-q"));
    }

    [Fact]
    public async Task Copies_saves_and_loads_files()
    {
        _node.Run("mkdir site; head -c 3000000 /dev/urandom >site/big", ".local");
        await OkAsync("cp", "-a", Local("site"), "db:/");
        await OkAsync("save", "-o", Local("db.tar"), "db");
        await OkAsync("load", "-i", Local("db.tar"), "again");
        await OkAsync("cp", "db:/site", Local("back"));
        Assert.Equal(_node.Picture(), _node.Picture("again"));
        Assert.Equal(await File.ReadAllBytesAsync(Local("site/big")), await File.ReadAllBytesAsync(Local("back/big")));
    }

    [Theory]
    [InlineData("No such volume on this node: nope", "snapshot", "create", "nope")]
    [InlineData("is not a valid name", "snapshot", "create", "db", "../up")]
    [InlineData("are reserved for copies and moves", "snapshot", "create", "db", "copy-1")]
    [InlineData("volume db has no snapshot nope", "restore", "db", "nope")]
    [InlineData("volume db is not empty", "load", "db")]
    [InlineData("the archive is empty", "load", "new")]
    [InlineData("no such file: db:/../db", "cp", "db:/../db", "-")]
    [InlineData("--all-nodes needs a manager", "prune", "--force", "--all-nodes")]
    [InlineData("--keep-last 0: must be at least 1", "backup", "create", "--keep-last", "0", "db")]
    [InlineData("--time-limit: 'soon' is not a duration", "backup", "create", "--timeout", "soon", "db")]
    public async Task Says_why_not(string reason, params string[] arguments)
    {
        CliResult result = await CliResult.OfAsync(["--socket", Socket, "volume", .. arguments]);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
    }

    private string Local(string name) => Path.Combine(_node.Root, ".local", name);

    private async Task<string> OkAsync(params string[] arguments)
    {
        CliResult result = await CliResult.OfAsync(["--socket", Socket, "volume", .. arguments]);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output;
    }
}
