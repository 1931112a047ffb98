using System.ComponentModel;
using System.Diagnostics;

namespace Cluster.Client.CommandLine;

/// <summary>Starts a program of this machine with pipes for its input, output and errors.</summary>
internal static class PipedProcess
{
    /// <param name="start">The command line and environment.</param>
    /// <param name="advice">What to do if the program cannot be started.</param>
    /// <exception cref="CliException">It cannot be started.</exception>
    public static Process Start(ProcessStartInfo start, string advice = "it must be installed on this machine")
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new CliException($"cannot run {start.FileName} ({e.Message}): {advice}");
        }
    }
}
