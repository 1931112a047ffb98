using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Network.Netlink;

/// <summary>
/// Tells of the next change to nftables in the network namespace in which it was created. Dispose it then: while
/// anybody listens, the kernel describes every rule and element that changes.
/// </summary>
internal sealed class RuleChanges : IDisposable
{
    private const int Group = 7; // NFNLGRP_NFTABLES

    private readonly Socket _socket;

    public RuleChanges()
    {
        using SafeFileHandle file = Interop.OpenNetlinkSocket((int)NetlinkProtocol.Netfilter);
        Interop.JoinNetlinkGroup(file, Group);
        _socket = new Socket(new SafeSocketHandle(file.DangerousGetHandle(), ownsHandle: true));
        file.SetHandleAsInvalid();
        Next = Task.WhenAny(_socket.ReceiveAsync(new byte[1])); // it fails when a change overflows the socket
    }

    public Task Next { get; }

    public void Dispose() => _socket.Dispose();
}
