using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Cluster.Network;

/// <summary>Passes pairs of sockets to another process over a Unix socket. See SCM_RIGHTS in unix(7).</summary>
internal static partial class Interop
{
    private const int LevelOfSockets = 1; // SOL_SOCKET
    private const int PassedDescriptors = 1; // SCM_RIGHTS
    private const int MessageWithoutWaiting = 0x40;
    private const int MessageWithoutSignal = 0x4000;
    private const int MessageCloseOnExec = 0x40000000;
    private const int MessageWouldBlock = 11;

    /// <summary>Sends one byte that carries both sockets. Returns false if the connection has no room yet.</summary>
    /// <remarks>The caller must keep the sockets open meanwhile.</remarks>
    public static unsafe bool TrySendSockets(SafeSocketHandle connection, SafeHandle first, SafeHandle second)
    {
        byte carrier = 0;
        MessagePart part = new() { Start = &carrier, Length = 1 };
        DescriptorPair pair = new()
        {
            Length = (nuint)sizeof(DescriptorPair),
            Level = LevelOfSockets,
            Type = PassedDescriptors,
            First = (int)first.DangerousGetHandle(),
            Second = (int)second.DangerousGetHandle(),
        };
        MessageHeader message = MessageOf(&part, &pair);
        if (sendmsg(connection, &message, MessageWithoutWaiting | MessageWithoutSignal) == 1)
        {
            return true;
        }

        return Marshal.GetLastPInvokeError() == MessageWouldBlock ? false : throw Failure("pass sockets");
    }

    /// <summary>Receives what <see cref="TrySendSockets"/> sent. Returns null if it has not arrived yet.</summary>
    public static unsafe (SafeSocketHandle First, SafeSocketHandle Second)? TryReceiveSockets(
        SafeSocketHandle connection
    )
    {
        byte carrier = 0;
        MessagePart part = new() { Start = &carrier, Length = 1 };
        DescriptorPair pair = default;
        MessageHeader message = MessageOf(&part, &pair);
        if (recvmsg(connection, &message, MessageWithoutWaiting | MessageCloseOnExec) < 0)
        {
            return Marshal.GetLastPInvokeError() == MessageWouldBlock ? null : throw Failure("receive sockets");
        }

        if (pair.Type != PassedDescriptors || pair.Length != (nuint)sizeof(DescriptorPair))
        {
            throw new IOException("receive sockets: the connection was closed, or too many files are open");
        }

        return (
            new SafeSocketHandle(pair.First, ownsHandle: true),
            new SafeSocketHandle(pair.Second, ownsHandle: true)
        );
    }

    private static unsafe MessageHeader MessageOf(MessagePart* part, DescriptorPair* pair) =>
        new()
        {
            Parts = part,
            PartCount = 1,
            Control = pair,
            ControlLength = (nuint)sizeof(DescriptorPair),
        };

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial nint sendmsg(SafeSocketHandle connection, MessageHeader* message, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial nint recvmsg(SafeSocketHandle connection, MessageHeader* message, int flags);

    /// <summary>struct iovec.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal unsafe struct MessagePart
    {
        public byte* Start;
        public nuint Length;
    }

    /// <summary>struct cmsghdr, followed by two file descriptors.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct DescriptorPair
    {
        public nuint Length;
        public int Level;
        public int Type;
        public int First;
        public int Second;
    }

    /// <summary>struct msghdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal unsafe struct MessageHeader
    {
        public nint Address;
        public uint AddressLength;
        public MessagePart* Parts;
        public nuint PartCount;
        public DescriptorPair* Control;
        public nuint ControlLength;
        public int Flags;
    }
}
