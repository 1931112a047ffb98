using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Packages;

[Trait("Suite", "hosts")]
public sealed class WatchdogTests
{
    [Fact]
    public async Task Systemd_replaces_a_frozen_daemon()
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(15), TimeProvider.System);
        string top = Path.GetDirectoryName(Path.GetDirectoryName(Lab.Script))!;
        string programs = Environment.GetEnvironmentVariable("CLUSTER_PROGRAMS")
            ?? throw new InvalidOperationException("CLUSTER_PROGRAMS is not set: run deploy/test");
        string[] script =
        [
            $"{top}/tests/Cluster.LabTests/Packages/watchdog.sh",
            $"{top}/deploy/systemd/clusterd.service",
            programs,
        ];

        CommandResult result = await Command.RunAsync("unshare", ["--mount", "--net", .. script], limit.Token);

        Assert.Contains("before-the-hang", result.OrThrow().Output, StringComparison.Ordinal);
    }
}
