namespace Cluster.Containers.Files;

/// <summary>
/// A directory that only root can list or traverse. It protects everything below it, regardless of those files' modes.
/// </summary>
internal static class PrivateDirectory
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Creates the directory, or fixes the mode of an existing one.</summary>
    public static void Ensure(string path)
    {
        Directory.CreateDirectory(path, OwnerOnly);
        if (File.GetUnixFileMode(path) != OwnerOnly) File.SetUnixFileMode(path, OwnerOnly);
    }
}
