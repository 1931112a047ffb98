using System.Diagnostics;
using System.Net.Sockets;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Leftovers;

/// <summary>The check that follows every test proves something only if it sees what is left.</summary>
[Collection(QuorumLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class LeftoversCheckTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    /// <summary>A container that no task has, and what tasks leave when something goes wrong. Its arguments are the host's directories.</summary>
    private const string Plant = """
        ctr run --detach docker.io/lab/web:1 stray
        ctr leases create --id stray >/dev/null
        ctr namespaces create "$CONTAINERD_NAMESPACE-stray"
        mkdir -p "$1/tasks/stray" "$0/networks"
        mount -t tmpfs stray "$1/tasks/stray"
        : >"$0/networks/stray"
        ip netns add "$CONTAINERD_NAMESPACE-stray"
        ip link add stray type veth peer name stray-peer
        nft 'add table ip stray; add map ip stray cl_open_ports { type inet_service : ipv4_addr; }'
        nft 'add element ip stray cl_open_ports { 80 : 10.9.9.9 }'
        """;

    private const string Remove = """
        ctr tasks delete --force stray
        ctr containers delete stray
        ctr leases delete stray
        ctr namespaces remove "$CONTAINERD_NAMESPACE-stray"
        umount "$1/tasks/stray"
        rm -d "$1/tasks/stray"
        rm -f "$0/networks/stray"
        ip netns delete "$CONTAINERD_NAMESPACE-stray"
        ip link delete stray
        nft delete table ip stray
        """;

    [Fact]
    public async Task Finds_one_of_each_kind() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        LabHost host = lab.HostOf(lab.Workers[0]);
        Task<CommandResult> InsideAsync(string option, string script) =>
            lab.ExecuteAsync(host.Name, ["bash", option, script, host.RunDirectory, host.StateDirectory], ct);
        using NamespaceThread elsewhere = await NamespaceThread.StartAsync("elsewhere");
        using Socket socket = await Sockets.OpenAsync(elsewhere.Namespace, SocketType.Dgram);
        using Process process = Process.Start("nsenter", [$"--net={host.NetworkFile}", "sleep", "600"]);
        try
        {
            (await InsideAsync("-ec", Plant)).OrThrow();
            ILookup<string, string> found = await LeftoversCheck.FindAsync(lab, lab.Hosts, ct);

            Assert.Equal([host.Name], found.Select(some => some.Key));
            string[] kinds = ["cgroup", "container", "containerd-namespace", "containerd-task", "directory", "lease", "link", "mount", "network",
                "network-namespace", "nft-element", "nft-table", "process", "shim", "snapshot"];
            Assert.Equal(kinds, found[host.Name].Select(thing => thing.Split(' ')[0]).Distinct().Order(StringComparer.Ordinal));
            Assert.NotEmpty(SocketSearch.Find(host, Environment.ProcessId));
        }
        finally
        {
            process.Kill();
            await InsideAsync("-c", Remove);
        }
    });
}
