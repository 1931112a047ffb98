using Cluster.UnitTests.Architecture;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.DockerApi.Attacks;
using Xunit;

namespace Cluster.UnitTests.Compatibility;

/// <summary>
/// Checks that commands, scripts, Compose files, dashboards and API clients written for any <see cref="Release"/> keep working.
/// </summary>
public sealed class ReleasedSurfaceTests
{
    private const string RecordVariable = "CLUSTER_RECORD_SURFACE";

    private const string Preface = """
        # The public surface of the release in the name of this file. ReleasedSurfaceTests checks that all of it still exists.
        # --tail=text takes a text, --tail:all is what counts without the flag, --env=repeated may be given several times, arguments:2 can be two.


        """;

    [Fact]
    public async Task Nothing_that_people_wrote_has_lost_its_meaning()
    {
        Surface current = await CurrentAsync();
        string? recording = Environment.GetEnvironmentVariable(RecordVariable);
        if (recording is not null)
        {
            await File.WriteAllTextAsync(Release.All.Single(release => release.Commit == recording).SurfacePath, Preface + current);
        }

        string[] gone = FindInReleases(release => Surface.Parse(File.ReadAllText(release.SurfacePath)).Except(current));
        Assert.True(
            gone.Length == 0,
            $"this was released, and is gone or another now:\n{string.Join('\n', gone)}\n"
                + "Somebody's script, Compose file or alert has it. Keep the old name beside the better one (a flag may be hidden from the help). "
                + "Only what was a wrong result may be taken out of Compatibility/Released.");
    }

    [Fact]
    public void Fields_and_values_of_the_protocol_keep_their_names()
    {
        string[] renamed = FindInReleases(static release => release.Protocol.RenamedIn(ProtocolTests.Current()));
        Assert.True(
            renamed.Length == 0,
            $"programs are compiled from the released names:\n{string.Join('\n', renamed)}\nKeep them, and add a field with the better name beside.");
    }

    [Fact]
    public void The_protocol_stays_wire_compatible() =>
        Assert.Empty(FindInReleases(static release => ProtocolComparison.Breaks(release.Protocol.Files, ProtocolTests.Current())));

    [Fact]
    public void Names_what_is_gone_and_passes_over_what_is_new()
    {
        Surface released = Surface.Parse("# for people\ncluster run\n  --name=text\n  --tty -t\n");
        Surface now = Surface.Parse("cluster run\n  --name=text --title=text -t\n");
        Assert.Equal(["cluster run: --tty"], released.Except(now));
        Assert.Equal(released.ToString(), Surface.Parse(released.ToString()).ToString());
    }

    private static string[] FindInReleases(Func<Release, IEnumerable<string>> findBreaks) =>
        [.. Release.All.SelectMany(release => findBreaks(release).Select(found => $"{release.Commit}: {found}"))];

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
