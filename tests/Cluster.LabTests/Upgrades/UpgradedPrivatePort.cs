using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Upgrades;

/// <summary>A private port and TCP route on the lab's network, whose task is on a worker of the last release.</summary>
internal sealed class UpgradedPrivatePort(Lab lab, string worker, CancellationToken ct)
{
    private const int Port = 8092;
    private const int RoutePort = 8093;

    /// <summary>curl's exit code for a refused connection.</summary>
    private const int Refused = 7;

    private static readonly int[] Ports = [Port, RoutePort];

    /// <summary>
    /// Call it when the feature level has risen. Both are public at first, so that a refusal shows what the worker has made
    /// of the restriction.
    /// </summary>
    public async Task AssertClosedOnWorkerAsync()
    {
        await RunAsync(
            $"create --name vault --constraint node.hostname=={worker} --stop-grace-period 1s -p {Port}:80 --route tcp:{RoutePort},port=80 lab/web:1"
        );
        await AssertOpenAsync(worker);

        await RunAsync($"update vault --publish-add eth0:{Port}:80 --route-add tcp:{RoutePort},port=80,address=eth0");
        foreach (int port in Ports)
        {
            await Eventually.HoldsAsync(
                $"{worker} refuses port {port}",
                Eventually.Patience,
                async token =>
                    await lab.FetchAsync(worker, port, token) is { ExitCode: not Refused } other ? $"{other}" : null,
                ct
            );
        }

        await AssertOpenAsync(lab.Managers[0]);
        foreach (int port in Ports)
        {
            Assert.Equal(Refused, (await lab.FetchAsync(worker, port, ct)).ExitCode);
        }
    }

    /// <summary>Call it when the worker is upgraded.</summary>
    public async Task AssertOpenOnWorkerAsync()
    {
        await AssertOpenAsync(worker);
        await RunAsync("rm --wait vault");
    }

    private Task AssertOpenAsync(string host) => Task.WhenAll(Ports.Select(port => lab.AnswersAsync(host, port, ct)));

    private async Task RunAsync(string line) => (await lab.ClusterAsync(["service", .. line.Split(' ')], ct)).OrThrow();
}
