using System.Globalization;
using System.Net;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Microsoft.Win32.SafeHandles;
using Xunit;
using Xunit.Abstractions;
using Kernel = Cluster.Network.Interop;

namespace Cluster.LabTests.Restarts;

/// <summary>Containers resolve names whatever happens to the daemon of their node.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class NameServerTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Host = "w1";
    private const string Network = "names";
    private const string LocalNetwork = "local-names";

    [Fact]
    public Task No_query_is_lost_while_the_daemon_is_killed_restarted_and_upgraded() =>
        fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        using SafeFileHandle lan = Kernel.Open(lab.LanNamespace);
        using IDisposable upstream = await NameQuery.ServeAsync(lan, IPAddress.Parse(Lab.LanAddress));
        (await lab.ClusterAsync(["network", "create", Network], ct)).OrThrow();
        ContainerRow database = await StartServiceAsync(lab, "database", "w2", ct);
        ContainerRow client = await StartServiceAsync(lab, "client", Host, ct);
        ContainerRow box = await StartStandaloneAsync(lab, "box", ct);
        string databaseAddress = await AddressOfAsync(database, ct);

        using (SafeFileHandle inClient = Kernel.Open($"/proc/{client.ProcessId}/ns/net"))
        using (SafeFileHandle inBox = Kernel.Open($"/proc/{box.ProcessId}/ns/net"))
        {
            await ResolvesAsync(inClient, "tasks.database", databaseAddress, ct);
            string virtualIp = Assert.Single(await NameQuery.AskAsync(inClient, "database"));
            await using (
                NameLoad load = new([
                    (() => NameQuery.AskAsync(inClient, "database"), virtualIp),
                    (() => NameQuery.AskAsync(inClient, "tasks.database", overTcp: true), databaseAddress),
                    (() => NameQuery.AskAsync(inClient, "outside.test"), Lab.AddressOf(Host)),
                    (() => NameQuery.AskAsync(inBox, "box"), await AddressOfAsync(box, ct)),
                ])
            )
            {
                await KillAndRestartAsync(lab, client, load, ct);
                await UpgradeAndReturnAsync(lab, load, ct);
            }

            // A frozen name server is killed, and then replaced like one that has died.
            foreach (string signal in (string[])["-STOP", "-KILL"])
            {
                await SignalNameServerAsync(lab, signal, ct);
                Assert.Equal([virtualIp], await NameQuery.AskAsync(inClient, "database"));
            }

            // The new name server learns of changes.
            ContainerRow later = await StartServiceAsync(lab, "later", "w2", ct);
            await ResolvesAsync(inClient, "tasks.later", await AddressOfAsync(later, ct), ct);
        }

        (await lab.ClusterAsync(Host, ["rm", "-f", "box"], ct)).OrThrow();
        (await lab.ClusterAsync(Host, ["network", "rm", LocalNetwork], ct)).OrThrow();
        (await lab.ClusterAsync(["service", "rm", "--wait", "database", "client", "later"], ct)).OrThrow();
        (await lab.ClusterAsync(["network", "rm", Network], ct)).OrThrow();
        await HoldsAsync("no name server runs without containers", () => !File.Exists(LinkOf(lab)), ct);
    }

    private static async Task KillAndRestartAsync(Lab lab, ContainerRow client, NameLoad load, CancellationToken ct)
    {
        int nameServer = NameServerOf(lab);
        await lab.KillDaemonAsync(Host, ct);
        await load.IsAnsweredAsync(ct);
        string[] fetch =
        [
            "--target",
            $"{client.ProcessId}",
            "--net",
            "--mount",
            "/bin/wget",
            "-qO-",
            "http://database/",
        ];
        Assert.NotEmpty((await Command.RunAsync("nsenter", fetch, ct)).OrThrow().Output);

        // A daemon that reaches no manager must not forget any name.
        await lab.CutAsync(Host, lab.Managers[0], ct);
        await lab.StartAsync(Host, ct);
        (await lab.ClusterAsync(Host, ["exec", "box", "true"], ct)).OrThrow();
        await load.IsAnsweredAsync(ct);
        await lab.HealAsync(Host, lab.Managers[0], ct);
        Assert.Equal(nameServer, NameServerOf(lab));
    }

    /// <summary>The same binaries in another directory count as another version.</summary>
    private static async Task UpgradeAndReturnAsync(Lab lab, NameLoad load, CancellationToken ct)
    {
        string usual = Path.GetDirectoryName(ProgramOf(lab.HostOf(Host).DaemonId))!;
        string copy = Path.Combine(lab.StateDirectory, "other-programs");
        (await Command.RunAsync("cp", ["-r", usual, copy], ct)).OrThrow();
        foreach (string programs in (string[])[copy, usual])
        {
            int previous = NameServerOf(lab);
            await lab.UpgradeAsync(Host, programs, ct);
            await HoldsAsync("another name server is in charge", () => NameServerOf(lab) != previous, ct);
            Assert.Equal(Path.Combine(programs, "clusterd"), ProgramOf(NameServerOf(lab)));
            await load.IsAnsweredAsync(ct);
            await HoldsAsync("the previous name server has exited", () => ProgramOf(previous) is null, ct);
        }

        await load.IsAnsweredAsync(ct);
        Directory.Delete(copy, recursive: true);
    }

    private static async Task SignalNameServerAsync(Lab lab, string signal, CancellationToken ct)
    {
        int nameServer = NameServerOf(lab);
        (await Command.RunAsync("kill", [signal, $"{nameServer}"], ct)).OrThrow();
        await HoldsAsync("the name server has exited", () => ProgramOf(nameServer) is null, ct);
        await HoldsAsync("another name server is in charge", () => NameServerOf(lab) != nameServer, ct);
    }

    private static Task<ContainerRow> StartServiceAsync(Lab lab, string name, string host, CancellationToken ct)
    {
        string[] create = ["service", "create", "--name", name, "--constraint", $"node.hostname=={host}"];
        string[] options = ["--network", Network, "--dns", Lab.LanAddress, "lab/web:1"];
        return StartAsync(lab, host, () => lab.ClusterAsync([.. create, .. options], ct), ct);
    }

    private static async Task<ContainerRow> StartStandaloneAsync(Lab lab, string name, CancellationToken ct)
    {
        (await lab.ClusterAsync(Host, ["network", "create", "--driver", "bridge", LocalNetwork], ct)).OrThrow();
        string[] run = ["run", "-d", "--name", name, "--network", LocalNetwork, "lab/web:1"];
        return await StartAsync(lab, Host, () => lab.ClusterAsync(Host, run, ct), ct);
    }

    /// <summary>Returns the container that the command starts on the host.</summary>
    private static async Task<ContainerRow> StartAsync(
        Lab lab,
        string host,
        Func<Task<CommandResult>> command,
        CancellationToken ct
    )
    {
        IReadOnlyList<ContainerRow> before = await lab.ContainersAsync(host, ct);
        (await command()).OrThrow();
        return Assert.Single(await lab.ContainersAsync(host, ct), row => before.All(other => other.Id != row.Id));
    }

    /// <summary>Returns the container's address on its network, as its kernel has it.</summary>
    private static async Task<string> AddressOfAsync(ContainerRow container, CancellationToken ct)
    {
        string[] show = ["--target", $"{container.ProcessId}", "--net", "ip", "-4", "-br", "address", "show", "eth1"];
        string line = (await Command.RunAsync("nsenter", show, ct)).OrThrow().Output;
        return line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[2].Split('/')[0];
    }

    private static Task ResolvesAsync(SafeFileHandle place, string name, string address, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"{name} resolves to {address}",
            Eventually.Patience,
            async _ =>
            {
                string found = string.Join(' ', await NameQuery.AskAsync(place, name));
                return found == address ? null : found;
            },
            ct
        );

    private static Task HoldsAsync(string what, Func<bool> condition, CancellationToken ct) =>
        Eventually.HoldsAsync(what, Eventually.Patience, _ => Task.FromResult(condition() ? null : "not yet"), ct);

    private static string LinkOf(Lab lab) => Path.Combine(lab.HostOf(Host).RunDirectory, "dns", "current");

    private static int NameServerOf(Lab lab) =>
        int.Parse(new FileInfo(LinkOf(lab)).LinkTarget!, CultureInfo.InvariantCulture);

    /// <summary>Returns null if the process has exited.</summary>
    private static string? ProgramOf(int processId) => new FileInfo($"/proc/{processId}/exe").LinkTarget;
}
