using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// The disk has refused data that a container had written. Linux reports that only to those who have the file open, or
/// else to the first who syncs it. A database that opens the file later would take its data for durable, so its
/// container must be killed, and recover as after a crash.
/// </summary>
internal sealed class LostWritesException(IOException cause)
    : IOException($"the disk has lost writes to the volume, so its containers are killed: {cause.Message}", cause)
{
    private const int InputOutputError = 5;

    /// <summary><see cref="Interop.WriteBack"/> for a file of a live volume.</summary>
    public static void WriteBack(SafeFileHandle live)
    {
        try
        {
            Interop.WriteBack(live);
        }
        catch (IOException e) when (e.HResult is Interop.NoSpace or InputOutputError)
        {
            throw new LostWritesException(e);
        }
    }
}
