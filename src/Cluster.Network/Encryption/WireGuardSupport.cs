using Cluster.Agent.Hosting;
using Cluster.Model.Doctor;

namespace Cluster.Network.Encryption;

/// <summary>Finds out whether this machine can use WireGuard, without creating a device. Thread-safe.</summary>
internal static class WireGuardSupport
{
    private static volatile bool _isInKernel;

    /// <summary>Returns what the machine lacks, or null.</summary>
    public static Finding? Check()
    {
        if (!DeviceSettings.HasIpv6)
            return Lack("the kernel has no IPv6", "boot without ipv6.disable=1");
        if (!Tool.IsInstalled("wg"))
            return Lack("the machine has no program wg", "run 'apt-get install wireguard-tools'");
        if (Tool.IsInstalled("wireguard-go") || IsInKernel())
            return null;
        return Lack("the kernel has no WireGuard", "run 'modprobe wireguard', or 'apt-get install wireguard-go'");
    }

    /// <summary>Returns the result of <see cref="Check"/> as one line.</summary>
    public static string? FindObstacle() => Check() is { } lack ? $"{lack.Problem}: {lack.Fix}" : null;

    private static Finding Lack(string problem, string fix) =>
        Finding.Failure(Checks.Kernel, $"{problem}, which encrypted traffic needs", fix);

    private static bool IsInKernel()
    {
        if (_isInKernel)
            return true;
        try
        {
            using FamilySocket kernel = new();
            kernel.Find("wireguard");
            _isInKernel = true;
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private sealed class FamilySocket() : NetlinkSocket(NetlinkProtocol.Generic)
    {
        /// <summary>Loads the family's module if necessary.</summary>
        /// <exception cref="NetlinkException">The kernel has no such family.</exception>
        public void Find(string family) => Change($"find {family}", GenericMessages.Find(NextSequence(), family));
    }
}
