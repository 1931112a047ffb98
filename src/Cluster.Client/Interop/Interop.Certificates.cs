using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

/// <summary>setenv(3), for OpenSSL.</summary>
internal static partial class Interop
{
    /// <summary>
    /// Hides the machine's root certificates from OpenSSL. The command line trusts only its cluster's root, but .NET
    /// would parse all of them before the first connection. Must be called before other threads start.
    /// </summary>
    [SupportedOSPlatform("linux")]
    public static void IgnoreSystemRoots()
    {
        foreach (string name in (string[])["SSL_CERT_FILE", "SSL_CERT_DIR"])
        {
            // From the first change on, .NET has a copy of the environment. Compose files thus see the user's values.
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
            _ = setenv(name, "/nonexistent", overwrite: 1);
        }
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    [SupportedOSPlatform("linux")]
    private static partial int setenv(string name, string value, int overwrite);
}
