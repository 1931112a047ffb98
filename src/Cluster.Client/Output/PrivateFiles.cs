using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Cluster.Client.Output;

/// <summary>Creates files and directories that other users cannot read, on any system.</summary>
internal static class PrivateFiles
{
    private const int BufferBytes = 4096;

    /// <summary>Creates a file, which must not exist. On Windows, any mode means access for this user only.</summary>
    public static FileStream Create(string path, UnixFileMode mode)
    {
        if (OperatingSystem.IsWindows())
        {
            return CreateForThisUser(path);
        }

        FileStreamOptions options = new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = mode,
        };
        return new FileStream(path, options);
    }

    /// <summary>On Windows, the directory inherits the access rules of its parent, which is in the user's profile.</summary>
    public static void CreateDirectory(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            Directory.CreateDirectory(path);
            return;
        }

        Directory.CreateDirectory(path, WholeFile.Private | UnixFileMode.UserExecute);
    }

    [SupportedOSPlatform("windows")]
    private static FileStream CreateForThisUser(string path)
    {
        using WindowsIdentity user = WindowsIdentity.GetCurrent();
        FileSecurity security = new();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(
            new FileSystemAccessRule(user.User!, FileSystemRights.FullControl, AccessControlType.Allow)
        );
        return new FileInfo(path).Create(
            FileMode.CreateNew,
            FileSystemRights.FullControl,
            FileShare.None,
            BufferBytes,
            FileOptions.None,
            security
        );
    }
}
