using System.Diagnostics;
using Cluster.LabTests.Network;
using Cluster.LabTests.Network.Hosts;
using Cluster.Network.Ipvs;

namespace Cluster.LabTests;

/// <summary>
/// The test runner starts this assembly as a library. Started as a program it runs the network's contract, in a kernel where no runner fits:
/// <c>Cluster.LabTests.dll ipvs|nftables [CASE…]</c>. A line for each case says <c>passed NAME</c>, or <c>failed NAME</c> and why.
/// </summary>
internal static class Program
{
    public static async Task<int> Main(string[] arguments)
    {
        bool usesIpvs = arguments is ["ipvs", ..];
        if (usesIpvs && await WhyNotIpvsAsync() is { } reason)
        {
            Console.WriteLine(reason);
            return 1;
        }

        int failed = 0;
        TestCluster cluster = await TestCluster.StartAsync(usesIpvs); // one for all: processes and namespaces take their time there
        foreach (string name in arguments.Length > 1 ? arguments[1..] : DriverContract.Cases.Keys)
        {
            try
            {
                await DriverContract.Cases[name](cluster);
                await cluster.RemoveEverythingAsync();
                Console.WriteLine($"passed {name}");
            }
            catch (Exception e)
            {
                failed++;
                Console.WriteLine($"failed {name}: {e}");
                await cluster.DisposeAsync(); // what it left would fail the others
                cluster = await TestCluster.StartAsync(usesIpvs);
            }
        }

        await cluster.DisposeAsync();
        return failed;
    }

    /// <summary>A kernel may have IPVS without all that published ports need: here, it seems so while its settings are hidden.</summary>
    private static async Task<string?> WhyNotIpvsAsync()
    {
        const string settings = "/proc/sys/net/ipv4/vs";
        if (IpvsSocket.TryOpen(out string? obstacle) is null) return $"this kernel has no IPVS, or a part of it: {obstacle}";
        await RunAsync("mount", "-t", "tmpfs", "hidden", settings);
        bool isRefused = IpvsSocket.TryOpen(out obstacle) is null && obstacle?.Contains(settings, StringComparison.Ordinal) == true;
        await RunAsync("umount", settings);
        return isRefused ? null : $"IPVS without settings was taken, or refused for another reason: {obstacle}";

        static async Task RunAsync(string program, params string[] arguments)
        {
            using Process process = Process.Start(program, arguments);
            await process.WaitForExitAsync();
        }
    }
}
