using System.Net.Sockets;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>
/// A TCP socket that no longer listens when it is disposed. Closing it would not do: a process that another test is
/// starting has a copy of the descriptor, so the kernel would still accept connections, and then reset them.
/// </summary>
internal sealed class Listener(Socket socket) : IDisposable
{
    public void Dispose()
    {
        socket.Shutdown(SocketShutdown.Both);
        socket.Dispose();
    }
}
