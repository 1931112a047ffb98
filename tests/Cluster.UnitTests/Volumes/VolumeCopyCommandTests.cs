using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Volumes;

public sealed class VolumeCopyCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync() => _daemon = await FakeDaemon.StartAsync();

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Update_sends_only_the_settings_that_are_given()
    {
        await _daemon.RunAsync("volume", "update", "--copies", "2", "--every", "10s", "--node", "w1", "data");
        await _daemon.OkAsync("volume", "update", "--copies", "default", "data");
        UpdateManagedVolumeRequest both =
            new() { Name = "data", Node = "w1", Copies = 2, EveryTicks = 10 * TimeSpan.TicksPerSecond };
        Assert.Equal([both, new UpdateManagedVolumeRequest { Name = "data", Copies = 0 }], _daemon.Control.VolumeChanges);
    }

    [Theory]
    [InlineData("give --size, --copies or --copies-every", "update", "data")]
    [InlineData("use 1 to 5", "update", "--copies", "0", "data")]
    [InlineData("use 2s to 24h", "create", "--copies", "2", "--every", "1ms", "data")]
    [InlineData("--copies-every needs --copies", "create", "--copies-every", "5s", "data")]
    [InlineData("does not copy", "create", "--copies", "2", "-o", "type=nfs", "-o", "device=:/x", "data")]
    public async Task Refuses_wrong_settings_before_anything_is_created(string advice, params string[] command)
    {
        Assert.Contains(advice, await _daemon.FailAsync(["volume", .. command]), StringComparison.Ordinal);
        Assert.Empty(_daemon.Volumes.All);
        Assert.Empty(_daemon.Control.VolumeChanges);
    }

    [Theory]
    [InlineData("w2", 0, "volume data has ended\n")]
    [InlineData("w1", 1, "volume data has ended; it stays on w1\n")]
    public async Task Move_shows_its_progress_and_its_end(string home, int exitCode, string end)
    {
        ManagedVolume volume = new() { Id = "v", Name = "data", NodeName = "w1", Move = new() };
        _daemon.Control.VolumeStates.Enqueue(new() { Volume = volume, Progress = "is copied" });
        _daemon.Control.VolumeStates.Enqueue(
            new() { Volume = new(volume) { NodeName = home, Move = null, Event = new() { Message = "has ended" } } });
        CliResult result = await _daemon.RunAsync("volume", "move", "data", "w2");
        Assert.Equal(exitCode, result.ExitCode);
        Assert.StartsWith("volume data is copied\n", result.Error, StringComparison.Ordinal);
        Assert.EndsWith(end, result.Error, StringComparison.Ordinal);
    }
}
