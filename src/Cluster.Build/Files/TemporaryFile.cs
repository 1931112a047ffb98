using System.Security.Cryptography;

namespace Cluster.Build.Files;

/// <summary>
/// Opens an unlinked file: no other process can find it, and its space is freed when it is closed or the process exits.
/// </summary>
internal static class TemporaryFile
{
    private const int BufferBytes = 128 << 10;

    public static FileStream Open(string directory)
    {
        string path = Path.Combine(directory, RandomNumberGenerator.GetHexString(16, lowercase: true));
        FileStream file = new(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, BufferBytes);
        File.Delete(path);
        return file;
    }
}
