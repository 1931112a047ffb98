using Cluster.UnitTests.Architecture;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.DockerApi.Attacks;
using Xunit;

namespace Cluster.UnitTests.Compatibility;

/// <summary>
/// Holds what people wrote against the last release (commands, scripts, Compose files, dashboards of metrics) against what there is now. With each
/// release <c>released.txt</c> is written anew, by running this test with <c>CLUSTER_RECORD_SURFACE=1</c>, and <c>released.protoset</c> becomes a
/// copy of <c>proto/cluster.protoset</c>.
/// </summary>
public sealed class ReleasedSurfaceTests
{
    private const string RecordVariable = "CLUSTER_RECORD_SURFACE", RecordPath = "tests/Cluster.UnitTests/Compatibility/released.txt";

    private const string Preface = """
        # What people and their programs go by in the last release, commit 2c7373d7. ReleasedSurfaceTests compares it with what there is now.
        # --tail=text takes a text, --tail:all is what counts without the flag, --env=repeated may be given several times, arguments:2 can be two.


        """;

    [Fact]
    public async Task Nothing_that_people_wrote_has_lost_its_meaning()
    {
        Surface current = await CurrentAsync();
        if (Environment.GetEnvironmentVariable(RecordVariable) == "1")
            await File.WriteAllTextAsync(Path.Combine(Sources.Root, RecordPath), Preface + current);
        string[] gone = [.. Surface.Parse(Sources.Read(RecordPath)).Except(current)];
        Assert.True(
            gone.Length == 0,
            $"this was released, and is gone or another now:\n{string.Join('\n', gone)}\n"
                + "Somebody's script, Compose file or alert has it. Keep the old name beside the better one (a flag may be hidden from the help). "
                + $"Only what was a wrong result may be taken out of {RecordPath}.");
    }

    [Fact]
    public void Fields_and_values_of_the_protocol_keep_their_names()
    {
        string[] renamed = [.. ReleasedProtocol.RenamedIn(ProtocolTests.Current())];
        Assert.True(
            renamed.Length == 0,
            $"programs are compiled from the released names:\n{string.Join('\n', renamed)}\nKeep them, and add a field with the better name beside.");
    }

    [Fact]
    public void Names_what_is_gone_and_passes_over_what_is_new()
    {
        Surface released = Surface.Parse("# for people\ncluster run\n  --name=text\n  --tty -t\n");
        Surface now = Surface.Parse("cluster run\n  --name=text --title=text -t\n");
        Assert.Equal(["cluster run: --tty"], released.Except(now));
        Assert.Equal(released.ToString(), Surface.Parse(released.ToString()).ToString());
    }

    private static async Task<Surface> CurrentAsync()
    {
        Surface surface = new();
        CommandSurface.AddTo(surface);
        await FormatSurface.AddToAsync(surface);
        await AddExitCodesAsync(surface);
        surface.Add("Docker's API", ServedRoutes.All.Select(static route => $"{route.Method}:{route.Pattern}"));
        MetricSurface.AddTo(surface);
        ComposeSurface.AddTo(surface);
        return surface;
    }

    private static async Task AddExitCodesAsync(Surface surface)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        (string What, string[] Command)[] ends =
        [
            ("done", ["node", "ls"]), ("help", ["--help"]), ("unknown-command", ["nonsense"]), ("unknown-flag", ["node", "ls", "--nonsense"]),
            ("missing-argument", ["node", "rm"]), ("refused", ["node", "leave"]), ("not-found", ["node", "inspect", "w9"]),
            ("one-of-several-failed", ["node", "inspect", "w1", "w9"]),
        ];
        foreach ((string what, string[] command) in ends) surface.Add("exit codes", $"{what}:{(await daemon.RunAsync(command)).ExitCode}");
        daemon.Interrupt = new CancellationToken(canceled: true);
        surface.Add("exit codes", $"interrupted:{(await daemon.RunAsync("events")).ExitCode}");
    }
}
