using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Containerd;

/// <summary>
/// Lists this machine's processes with their command lines as in /proc: each argument ends with a NUL.
/// </summary>
internal static class CommandLines
{
    /// <summary>Longer command lines are truncated.</summary>
    private const int MostBytes = 4096;

    public static IEnumerable<(int Pid, string CommandLine)> Read()
    {
        byte[] buffer = new byte[MostBytes]; // one for all: a busy machine has thousands
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(directory.AsSpan()), out int pid) && TryRead(directory, buffer) is { } commandLine)
                yield return (pid, commandLine);
        }
    }

    /// <summary>Returns null if the process has exited meanwhile.</summary>
    private static string? TryRead(string directory, byte[] buffer)
    {
        try
        {
            using SafeFileHandle file = File.OpenHandle(directory + "/cmdline", share: FileShare.ReadWrite);
            return Encoding.UTF8.GetString(buffer, 0, RandomAccess.Read(file, buffer, fileOffset: 0));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
