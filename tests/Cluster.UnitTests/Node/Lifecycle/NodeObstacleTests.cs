using Cluster.Api.V1;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Node.Lifecycle;

/// <summary>
/// What a manager says whose files cannot be reached at the moment. Nobody who does as he is told loses what is stored, and when the files are there
/// again, the manager starts by itself.
/// </summary>
public sealed class NodeObstacleTests
{
    private const string Token = "SWMTKN-1-00000000000000000000000000000000000000000000000001-0000000000000000000000001";

    [Theory]
    [InlineData("raft", "is a disk not mounted?")]
    [InlineData("node", "node/keys")]
    public async Task A_manager_without_its_files_gives_no_advice_that_would_cost_them(string missing, string reason)
    {
        await using NodeDaemon node = await NodeDaemon.StartAsync();
        await node.InitAsync();
        await node.CreateServiceAsync("kept", "x");
        await node.StopAsync();
        string path = Path.Combine(node.State, missing), elsewhere = path + ".elsewhere";
        Directory.Move(path, elsewhere);

        // As where an administrator has put keys on a disk of their own.
        if (missing == "node") File.CreateSymbolicLink(path, path + ".unmounted");

        await node.RestartAsync();
        Assert.Equal(LocalNodeState.Error, await node.StateAsync());
        string[] told =
        [
            await RefusalAsync(() => node.ServicesAsync()),
            await RefusalAsync(() => node.InitAsync()),
            await RefusalAsync(() => node.JoinAsync(Token, "192.0.2.1")),
        ];
        Assert.All(told, text => Assert.Contains(reason, text, StringComparison.Ordinal));
        Assert.All(told, text => Assert.DoesNotContain("--force", text, StringComparison.Ordinal));
        Assert.All(told, text => Assert.DoesNotContain("'cluster node", text, StringComparison.Ordinal));
        Assert.Contains(
            "may be the only copy", await RefusalAsync(async () => await node.Node.LeaveAsync(new LeaveRequest())), StringComparison.Ordinal);

        if (missing == "node") File.Delete(path);
        else if (Directory.Exists(path)) Directory.Delete(path, recursive: true);
        Directory.Move(elsewhere, path);
        await NodeDaemon.UntilAsync(async () => await node.StateAsync() == LocalNodeState.Active);
        Assert.Equal(["kept"], await node.ServicesAsync());
    }

    [Fact]
    public async Task A_log_whose_keys_are_lost_is_kept_beside_the_new_one()
    {
        await using NodeDaemon node = await NodeDaemon.StartAsync();
        await node.InitAsync();
        await node.CreateServiceAsync("kept", "x");
        await node.StopAsync();
        string keys = Path.Combine(node.State, "node"), log = Path.Combine(node.State, "raft");
        Directory.Move(keys, keys + ".found-again");

        await node.RestartAsync();
        Assert.Equal(LocalNodeState.Inactive, await node.StateAsync());
        await node.InitAsync();
        Assert.Empty(await node.ServicesAsync());
        await node.StopAsync();

        Directory.Delete(keys, recursive: true);
        Directory.Delete(log, recursive: true);
        Directory.Move(keys + ".found-again", keys);
        Directory.Move(log + ".without-keys-1", log);
        await node.RestartAsync();
        Assert.Equal(["kept"], await node.ServicesAsync());
    }

    private static async Task<string> RefusalAsync(Func<Task> call)
    {
        RpcException error = await Assert.ThrowsAsync<RpcException>(call);
        Assert.Equal(StatusCode.FailedPrecondition, error.StatusCode);
        return error.Status.Detail;
    }
}
