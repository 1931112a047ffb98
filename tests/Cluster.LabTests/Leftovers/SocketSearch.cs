using System.Globalization;
using System.Runtime.InteropServices;
using Cluster.LabTests.Labs;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Leftovers;

/// <summary>
/// A network namespace lives as long as a socket in it, even without a name: clusterd's sockets (of name servers, and to the kernel) must be in the
/// node's namespace, a network's or a task's.
/// </summary>
internal static partial class SocketSearch
{
    private const nuint NamespaceOfSocket = 0x894C; // SIOCGSKNS

    public static IReadOnlyList<string> Find(LabHost host, int process)
    {
        List<(string Socket, ulong Namespace)> sockets = Sockets(process);
        // A connection to a socket with a path belongs to the namespace of who connected, on both sides: to this process's.
        HashSet<ulong> known = [KernelNamespace.At(host.NetworkFile), KernelNamespace.At("/proc/self/ns/net")];
        foreach (string directory in (string[])[host.RunDirectory + "/netns", host.RunDirectory + "/networks", host.RunDirectory + "/paths"])
            if (Directory.Exists(directory)) known.UnionWith(Directory.EnumerateFiles(directory).Select(KernelNamespace.At));
        return
        [
            .. sockets.Where(socket => !known.Contains(socket.Namespace))
                .Select(socket => $"socket of clusterd, in a namespace that is gone: {socket.Socket}"),
        ];
    }

    private static List<(string Socket, ulong Namespace)> Sockets(int process)
    {
        List<(string, ulong)> sockets = [];
        using SafeFileHandle handle = Take(pidfd_open(process, 0)) ?? throw Cluster.Network.Interop.Failure($"look at process {process}");
        foreach (string file in Directory.EnumerateFiles(string.Create(CultureInfo.InvariantCulture, $"/proc/{process}/fd")))
        {
            if (new FileInfo(file).LinkTarget is not { } socket || !socket.StartsWith("socket:", StringComparison.Ordinal)) continue;
            using SafeFileHandle? copy = Take(pidfd_getfd(handle, int.Parse(Path.GetFileName(file), CultureInfo.InvariantCulture), 0));
            using SafeFileHandle? place = copy is null ? null : Take(ioctl(copy, NamespaceOfSocket));
            if (place is null) continue; // it was closed meanwhile
            sockets.Add((socket, KernelNamespace.At($"/proc/self/fd/{place.DangerousGetHandle()}")));
        }

        return sockets;
    }

    private static SafeFileHandle? Take(int file) => file < 0 ? null : new SafeFileHandle(file, ownsHandle: true);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int pidfd_open(int process, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int pidfd_getfd(SafeFileHandle process, int file, uint flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle file, nuint request);
}
