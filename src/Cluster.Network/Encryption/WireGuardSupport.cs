using Cluster.Agent.Hosting;

namespace Cluster.Network.Encryption;

/// <summary>Finds out whether this machine can use WireGuard, without creating a device. Thread-safe.</summary>
internal static class WireGuardSupport
{
    private static volatile bool _isInKernel;

    /// <summary>Returns what the machine lacks, or null.</summary>
    public static string? FindObstacle()
    {
        if (!DeviceSettings.HasIpv6)
            return "the kernel has no IPv6, which the WireGuard tunnel needs";
        if (!Tool.IsInstalled("wg"))
            return "wg is not installed: install the package wireguard-tools";
        if (Tool.IsInstalled("wireguard-go") || IsInKernel())
            return null;
        return "the kernel has no WireGuard: install its module, or the package wireguard-go";
    }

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
