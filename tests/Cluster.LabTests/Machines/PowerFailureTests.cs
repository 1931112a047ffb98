using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Machines;

/// <summary>Nodes that are virtual machines, with kernels of their own, in which IPVS balances the mesh.</summary>
[Collection(MachineLabCollection.Name)]
[Trait("Suite", "machines")]
public sealed class PowerFailureTests(MachineLabFixture fixture, ITestOutputHelper output)
{
    private const int Port = 8085;
    private const string Manager = "m1", Image = "lab/loaded:1";

    /// <summary>Machines are slow: a process takes as long to start as forty elsewhere.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task Every_node_answers_with_the_clients_address_again_after_a_power_failure_of_the_manager() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var publish = string.Create(CultureInfo.InvariantCulture, $"{Port}:80");
            string[] create = ["service", "create", "--detach", "--name", "web", "--publish", publish, "--constraint", "node.role==worker"];
            (await lab.ClusterAsync([.. create, "lab/web:1"], ct)).OrThrow();
            await AnswersOnEveryHostAsync(lab, ct);
            Assert.Contains("Masq", (await lab.ExecuteAsync(Manager, ["cat", "/proc/net/ip_vs"], ct)).OrThrow().Output, StringComparison.Ordinal);

            await LoadAsync(lab, ct);
            await lab.KillAllAsync(Manager, ct);
            Assert.NotEqual(0, (await lab.FetchAsync(Manager, Port, ct)).ExitCode);
            await lab.StartAsync(Manager, ct);

            await AnswersOnEveryHostAsync(lab, ct);
            (await lab.ClusterAsync(["service", "create", "--name", "loaded", "--constraint", "node.role==manager", Image], ct)).OrThrow();
            (await lab.ClusterAsync(["service", "rm", "--wait", "web", "loaded"], ct)).OrThrow();
            (await lab.ExecuteAsync(Manager, ["cluster", "image", "rm", Image], ct)).OrThrow();
        }, more: Limit);

    /// <summary>What clusterd says is there must be there afterwards: its files are not yet on the disk by themselves.</summary>
    private static async Task LoadAsync(Lab lab, CancellationToken ct)
    {
        var image = new BusyboxImage
        {
            Reference = Image,
            Process = BusyboxImage.Idle,
            Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["text"] = "new\n" },
        };
        (await lab.ClusterWithInputAsync(Manager, image.Build(), ["image", "load"], ct)).OrThrow();
    }

    private static async Task AnswersOnEveryHostAsync(Lab lab, CancellationToken ct)
    {
        foreach (var host in lab.Hosts)
        {
            await Eventually.HoldsAsync($"{host} answers {Lab.LanAddress}", Limit, async token =>
            {
                var page = await lab.FetchAsync(host, Port, token);
                return page.Output.Split(' ') is [_, Lab.LanAddress] ? null : page.Output + page.Errors;
            }, ct);
        }
    }
}
