using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>Sets networks up as people do by hand.</summary>
internal static class NamespaceScripts
{
    /// <summary>Names the namespace for <c>ip</c>.</summary>
    public static string Path(this NamespaceThread thread) => thread.Namespace.Path();

    public static string Path(this SafeFileHandle place) => $"/proc/{Environment.ProcessId}/fd/{place.DangerousGetHandle()}";

    public static Task RunScriptAsync(this NamespaceThread thread, string script) => thread.RunAsync(async () =>
    {
        using Process shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script]) { RedirectStandardError = true })!;
        string errors = await shell.StandardError.ReadToEndAsync();
        await shell.WaitForExitAsync();
        if (shell.ExitCode != 0) throw new InvalidOperationException($"a network could not be made by hand: {errors}");
    });
}
