using System.ComponentModel;
using System.Diagnostics;

namespace Cluster.Volumes.Pool;

/// <summary>Runs the programs of util-linux and xfsprogs, which print little.</summary>
internal static class SystemProgram
{
    /// <returns>The standard output.</returns>
    /// <exception cref="IOException">The program is missing, or has failed.</exception>
    public static string Run(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        try
        {
            using Process process = Process.Start(start)!;
            string output = process.StandardOutput.ReadToEnd();
            string errors = process.StandardError.ReadToEnd();
            process.WaitForExit();
            if (process.ExitCode != 0)
            {
                throw new IOException($"{program}: {errors.Trim().ReplaceLineEndings(" ")}");
            }

            return output;
        }
        catch (Win32Exception e)
        {
            throw new IOException($"{program} cannot be started: {e.Message}", e);
        }
    }
}
