using System.Runtime.InteropServices;

namespace Cluster.Network.Netlink;

/// <summary>The kernel refused a request.</summary>
internal sealed class NetlinkException(string operation, int error) : IOException($"{operation}: {Marshal.GetPInvokeErrorMessage(error)}", error)
{
    public const int NoSuchFile = 2, NoSuchProcess = 3, TryAgain = 11, NoPermission = 13, Busy = 16, Exists = 17, NoSuchDevice = 19,
        NotSupported = 95;

    public int Error { get; } = error;
}
