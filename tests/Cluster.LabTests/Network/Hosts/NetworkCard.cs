using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>A veth device neither calculates nor checks a checksum, and cuts no large packet. A real card does.</summary>
internal static partial class NetworkCard
{
    private const int Ethtool = 0x8946, TrustsChecksums = 0x15, OmitsChecksums = 0x17, JoinsPackets = 0x2c;

    public static Task ImitateAsync(TestHost host) => host.Thread.RunAsync(static () =>
    {
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        int[] setting = GC.AllocateArray<int>(2, pinned: true);
        byte[] request =
            [.. "eth0"u8, .. new byte[12], .. BitConverter.GetBytes(Marshal.UnsafeAddrOfPinnedArrayElement(setting, 0)), .. new byte[16]];
        foreach ((int feature, int value) in new[] { (TrustsChecksums, 0), (OmitsChecksums, 0), (JoinsPackets, 1) })
        {
            (setting[0], setting[1]) = (feature, value);
            if (ioctl(socket.Handle, Ethtool, request) != 0) throw new IOException($"eth0 refuses the setting {setting[0]}");
        }
    });

    [LibraryImport("libc")]
    private static partial int ioctl(nint socket, nint command, Span<byte> request);
}
