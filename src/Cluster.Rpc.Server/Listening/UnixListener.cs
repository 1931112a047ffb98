using System.Net;
using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Binds unix sockets. The mode is set on the socket before binding, because the kernel creates the file with it. There
/// is thus no moment at which others can connect.
/// </summary>
public static class UnixListener
{
    private const UnixFileMode OfGroup = UnixFileMode.GroupRead | UnixFileMode.GroupWrite | UnixFileMode.GroupExecute;

    /// <param name="path">The socket's path.</param>
    /// <param name="mode">The permissions for connecting.</param>
    /// <param name="give">Assigns the file to the group that the mode refers to, or null to keep the process's
    /// group.</param>
    /// <exception cref="IOException">The path is in use.</exception>
    public static Socket Bind(string path, UnixFileMode mode, Action<string>? give = null)
    {
        RemoveStale(path);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            using (var file = new SafeFileHandle(socket.Handle, ownsHandle: false)) File.SetUnixFileMode(file, give is null ? mode : mode & ~OfGroup);
            socket.Bind(new UnixDomainSocketEndPoint(path));
            give?.Invoke(path);
            File.SetUnixFileMode(path, mode); // what the process's umask took away
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException($"Cannot listen on unix socket '{path}': {e.Message}", e);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Removes a socket file that a killed process left behind, if no process answers on it. Other kinds of files are
    /// never removed.
    /// </summary>
    private static void RemoveStale(string path)
    {
        if (!File.Exists(path)) return;
        // Probe without blocking, because a listener that accepts no connections is still a listener.
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused && IsSocket(path))
        {
            File.Delete(path);
            return;
        }
        catch (SocketException e) when (e.SocketErrorCode != SocketError.WouldBlock)
        {
            throw new IOException(
                $"Cannot listen on unix socket '{path}': a file is in its place ({e.Message}). Remove it or choose another path.", e);
        }
        catch (SocketException)
        {
            // its queue is full, so a process is listening
        }
        throw new IOException(
            $"Cannot listen on unix socket '{path}': another process is listening on it. Stop that process or choose another path.");
    }

    /// <summary>Connecting to a regular file is refused with the same error as connecting to a socket without a listener.</summary>
    private static bool IsSocket(string path)
    {
        // Opening a socket file fails with ENXIO, which surfaces as an I/O error, whereas a regular file opens.
        try
        {
            using SafeFileHandle handle = File.OpenHandle(path);
            return false;
        }
        catch (IOException)
        {
            return true;
        }
        catch (UnauthorizedAccessException)
        {
            return false;
        }
    }
}
