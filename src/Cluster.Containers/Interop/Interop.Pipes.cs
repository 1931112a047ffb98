using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

internal static partial class Interop
{
    private const int OpenWriteOnly = 1, OpenReadWrite = 2;
    private const uint OwnersOnly = 0b110_000_000;

    public static void MakePipe(string path)
    {
        if (mkfifo(path, OwnersOnly) != 0) throw Failure($"create the pipe {path}");
    }

    /// <summary>Does not wait for a writer.</summary>
    public static SafePipeHandle OpenPipeToRead(string path) => OpenPipe(path, OpenReadOnly);

    /// <summary>The pipe must already have a reader.</summary>
    public static SafePipeHandle OpenPipeToWrite(string path) => OpenPipe(path, OpenWriteOnly);

    /// <summary>Opens a pipe that has no reader yet. The handle counts as a reader while it is open.</summary>
    public static SafePipeHandle OpenPipeToHold(string path) => OpenPipe(path, OpenReadWrite);

    /// <summary>Returns whether the pipe holds unread data. False if the pipe no longer exists.</summary>
    public static bool HasUnread(string path)
    {
        int result = open(path, OpenReadOnly | OpenNonBlocking | OpenCloseOnExec);
        if (result < 0) return false;
        using SafePipeHandle pipe = new(result, ownsHandle: true);
        PollRequest request = new() { File = result, Events = HasInput };
        return poll(ref request, 1, milliseconds: 0) > 0 && (request.Happened & HasInput) != 0;
    }

    private static SafePipeHandle OpenPipe(string path, int way)
    {
        int result = open(path, way | OpenNonBlocking | OpenCloseOnExec);
        return result >= 0 ? new SafePipeHandle(result, ownsHandle: true) : throw Failure($"open the pipe {path}");
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mkfifo(string path, uint mode);
}
