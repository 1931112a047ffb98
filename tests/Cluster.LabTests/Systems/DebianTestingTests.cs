using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Systems;

/// <summary>A cluster on the nftables, runc and containerd of Debian testing, which replaces that of Debian 12 under it, and back.</summary>
[Trait("Suite", "setup")]
public sealed class DebianTestingTests(OwnProgramsLabFixture fixture, ITestOutputHelper output)
    : IClassFixture<OwnProgramsLabFixture>
{
    private const string Manager = "m1";
    private const string Worker = "w1";
    private const int Port = 8081;

    [Fact]
    public async Task Runs_services_through_an_upgrade_and_a_downgrade_of_containerd()
    {
        using CancellationTokenSource download = new(TimeSpan.FromMinutes(15));
        await HostPrograms.RunAsync(["testing", fixture.Location], download.Token);
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            (await lab.ClusterAsync(["network", "create", "--driver", "overlay", "inner"], ct)).OrThrow();
            await CreateAsync(lab, "web", Worker, [$"--publish={Port}:80", "--route=shop.test,port=80,tls=off"], ct);
            await CreateAsync(lab, "client", Manager, [], ct);
            UntouchedContainers containers = await UntouchedContainers.ListAsync(lab, lab.Hosts, ct);

            await UpgradeContainerdAsync(lab, ct);
            await containers.StillRunAsync(ct);
            await AssertVersionsAsync(lab, ct);
            await AssertServesAsync(lab, ct);

            // The new containerd stops a container of the old shim, and starts one with the new shim.
            (await lab.ClusterAsync(["service", "update", "--quiet", "--force", "web"], ct)).OrThrow();
            await AssertServesAsync(lab, ct);
            foreach (string host in lab.Hosts)
            {
                CommandResult verified = (await lab.ClusterAsync(host, ["network", "verify"], ct)).OrThrow();
                Assert.StartsWith("No differences found", verified.Output, StringComparison.Ordinal);
            }

            await DowngradeContainerdAsync(lab, ct);
            (await lab.ClusterAsync(["service", "rm", "web", "client"], ct)).OrThrow();
            await SucceedsAsync(lab, Manager, ["cluster", "network", "rm", "inner"], ct);
        });
    }

    private static async Task CreateAsync(Lab lab, string name, string host, string[] options, CancellationToken ct)
    {
        string[] create = ["service", "create", "--quiet", $"--name={name}", "--network=inner"];
        (
            await lab.ClusterAsync([.. create, $"--constraint=node.hostname=={host}", .. options, "lab/web:1"], ct)
        ).OrThrow();
    }

    /// <summary>The manager's daemon sees the files change, with a command in progress. The worker's finds them at its start.</summary>
    private async Task UpgradeContainerdAsync(Lab lab, CancellationToken ct)
    {
        Assert.Contains(" 1.6.", await ContainerdOfAsync(lab, Manager, ct), StringComparison.Ordinal);
        await lab.KillDaemonAsync(Worker, ct);
        string[] exec = ["cluster", "task", "exec", "client.1"];
        const string Waiting = "touch /tmp/started; until [ -e /tmp/done ]; do sleep 0.5; done; echo survived";
        Task<CommandResult> command = lab.ExecuteAsync(Manager, [.. exec, "sh", "-c", Waiting], ct);
        await SucceedsAsync(lab, Manager, [.. exec, "test", "-e", "/tmp/started"], ct);

        await HostPrograms.RunAsync(["upgrade", fixture.Location, "containerd"], ct);
        await HostPrograms.RunAsync(["upgrade", fixture.Location, "containerd-shim-runc-v2"], ct);

        // This would pair the old containerd with the new shim, unless it waits for the restart.
        string[] run = ["run", "--rm", "--entrypoint=echo", "lab/web:1", "started"];
        Assert.Equal("started", (await lab.ClusterAsync(run, ct)).OrThrow().Output);
        (await lab.ExecuteAsync(Manager, [.. exec, "touch", "/tmp/done"], ct)).OrThrow();
        Assert.Equal("survived", (await command).OrThrow().Output);

        await lab.StartAsync(Worker, ct);
        Assert.Equal("started", (await lab.ClusterAsync(Worker, run, ct)).OrThrow().Output);
    }

    /// <summary>As apt does when Docker is uninstalled: the distribution's package replaces Docker's newer one.</summary>
    private async Task DowngradeContainerdAsync(Lab lab, CancellationToken ct)
    {
        UntouchedContainers containers = await UntouchedContainers.ListAsync(lab, lab.Hosts, ct);
        await lab.KillDaemonAsync(Worker, ct);
        await HostPrograms.RunAsync(["downgrade", fixture.Location], ct);
        await lab.StartAsync(Worker, ct);
        string[] run = ["run", "--rm", "--entrypoint=echo", "lab/web:1", "started"];
        foreach (string host in lab.Hosts)
        {
            Assert.Equal("started", (await lab.ClusterAsync(host, run, ct)).OrThrow().Output);
        }

        await containers.StillRunAsync(ct);
        (await lab.ClusterAsync(["service", "update", "--quiet", "--force", "web"], ct)).OrThrow();
        await AssertServesAsync(lab, ct);

        // The older containerd begins with the next boot, on the images that the newer one has stored.
        await lab.RebootAsync(Worker, ct);
        Assert.Equal("started", (await lab.ClusterAsync(Worker, run, ct)).OrThrow().Output);
        Assert.Contains(" 1.6.", await ContainerdOfAsync(lab, Worker, ct), StringComparison.Ordinal);
        await lab.AnswersAsync(Manager, Port, ct);
    }

    private async Task AssertVersionsAsync(Lab lab, CancellationToken ct)
    {
        string containerd = await HostPrograms.RunAsync(["version", "containerd"], ct);
        string runc = await HostPrograms.RunAsync(["version", "runc"], ct);
        string nftables = await HostPrograms.RunAsync(["version", "nftables"], ct);
        output.WriteLine($"containerd {containerd}, runc {runc}, nftables {nftables}");
        foreach (string host in lab.Hosts)
        {
            Assert.Contains(containerd, await ContainerdOfAsync(lab, host, ct), StringComparison.Ordinal);
            Assert.Contains($"runc version {runc}", await VersionOfAsync(host, "runc"), StringComparison.Ordinal);
            Assert.Contains($"nftables v{nftables}", await VersionOfAsync(host, "nft"), StringComparison.Ordinal);

            // The daemon writes its rules through the library.
            int daemon = lab.HostOf(host).DaemonId;
            Assert.Matches("/debian-testing/.*/libnftables", await File.ReadAllTextAsync($"/proc/{daemon}/maps", ct));
        }

        async Task<string> VersionOfAsync(string host, string program) =>
            (await lab.ExecuteAsync(host, [program, "--version"], ct)).OrThrow().Output;
    }

    /// <summary>The manager reaches the worker's task by its published port, its route, and its name on the overlay.</summary>
    private static async Task AssertServesAsync(Lab lab, CancellationToken ct)
    {
        string task = (await lab.TasksAsync("web", ct)).Single(static row => row.IsRunning).Id[..12];
        string[] curl = ["curl", "-fsS", "--max-time", "30"];
        string address = Lab.AddressOf(Manager);
        string[] pages =
        [
            await SucceedsAsync(lab, "lan", [.. curl, $"http://{address}:{Port}/"], ct),
            await SucceedsAsync(lab, "lan", [.. curl, "--header", "Host: shop.test", $"http://{address}/"], ct),
            await SucceedsAsync(
                lab,
                Manager,
                ["cluster", "task", "exec", "client.1", "timeout", "30", "wget", "-qO-", "http://web/"],
                ct
            ),
        ];
        Assert.All(pages, page => Assert.StartsWith(task, page, StringComparison.Ordinal));
    }

    private static async Task<string> ContainerdOfAsync(Lab lab, string host, CancellationToken ct) =>
        (await lab.ExecuteAsync(host, ["ctr", "version"], ct)).OrThrow().Output.Split("Server:")[1];

    private static async Task<string> SucceedsAsync(Lab lab, string host, string[] command, CancellationToken ct)
    {
        string printed = "";
        await Eventually.HoldsAsync(
            $"'{string.Join(' ', command)}' succeeds",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ExecuteAsync(host, command, token);
                printed = result.Output;
                return result.ExitCode == 0 ? null : result.Errors;
            },
            ct
        );
        return printed;
    }
}
