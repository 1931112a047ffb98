using Cluster.Setup;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;

namespace Cluster.UnitTests.Doctor;

/// <summary>What <c>cluster doctor</c> says of a host that it cannot check, and what setup and upgrade make of that.</summary>
public sealed class UncheckedHostTests
{
    [Fact]
    public async Task An_older_daemon_fails_the_check_but_does_not_stop_a_setup()
    {
        // Like an older daemon, the fake does not know the checks.
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        CliResult result = await daemon.RunAsync("doctor", "--format", "json");
        Assert.Equal(1, result.ExitCode);

        DoctorFindings findings = HostDoctor.Parse(result.Output);
        Assert.Empty(findings.Failures);
        Assert.Contains(
            "not checked: clusterd runs an older version",
            Assert.Single(findings.Warnings),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_daemon_that_is_not_running_fails_the_check_and_stops_a_setup()
    {
        CliResult result = await CliResult.OfAsync("--socket", "/nonexistent/d.sock", "doctor", "--format", "json");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(
            "clusterd is not running on this machine: nothing listens at /nonexistent/d.sock (fix: run 'systemctl start clusterd'",
            Assert.Single(HostDoctor.Parse(result.Output).Failures),
            StringComparison.Ordinal
        );
    }
}
