using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Ssh;

/// <summary>Setup, contexts, upgrades and reboots through a real ssh, sudo and apt, on the hosts of <c>hosts.sh</c>.</summary>
[Collection(Collection)]
public sealed class SshTests(ITestOutputHelper output)
{
    public const string Collection = "ssh hosts";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(25);

    [Fact]
    public Task Sets_up_hosts_upgrades_them_without_losing_a_request_and_reboots_them() => RunAsync("setup.sh");

    [Fact]
    public Task Upgrades_a_cluster_of_the_last_release_from_one_of_its_nodes() =>
        RunAsync("release.sh", $"CLUSTER_PROGRAMS_RELEASED={ReleaseLabFixture.Released}");

    private async Task RunAsync(string script, params string[] environment)
    {
        using CancellationTokenSource limit = new(Limit, TimeProvider.System);
        string top = Path.GetDirectoryName(Path.GetDirectoryName(Lab.Script))!;
        string path = Path.Combine(top, "tests", "Cluster.LabTests", "Ssh", script);
        CommandResult result = await Command.RunAsync("env", [.. environment, path], limit.Token);
        output.WriteLine($"{result.Errors}\n{result.Output}");
        result.OrThrow();
    }
}
