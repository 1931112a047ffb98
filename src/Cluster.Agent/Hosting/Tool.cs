using System.ComponentModel;
using System.Diagnostics;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Hosting;

/// <summary>Runs a system administration program in the network namespace of the calling thread.</summary>
public static class Tool
{
    /// <param name="program">The program's name.</param>
    /// <param name="package">The package that provides it.</param>
    /// <param name="arguments">Passed verbatim.</param>
    /// <param name="input">Its standard input. Null if there is none.</param>
    /// <param name="ct">Cancels the wait and kills the program.</param>
    /// <exception cref="MissingProgramException">The program is not installed.</exception>
    public static async Task<(int Code, string Output, string Errors)> RunAsync(
        string program, string package, string[] arguments, string? input, CancellationToken ct)
    {
        using Process process = Start(program, package, arguments);
        using CancellationTokenRegistration ending = ct.Register(() => process.Kill());
        Task<string> output = process.StandardOutput.ReadToEndAsync(ct), errors = process.StandardError.ReadToEndAsync(ct);
        if (input is not null) await process.StandardInput.WriteAsync(input.AsMemory(), ct);
        process.StandardInput.Close();
        await process.WaitForExitAsync(ct);
        return (process.ExitCode, await output, await errors);
    }

    public static bool IsInstalled(string program) => Find(program) is not null;

    /// <summary>Returns the path of a program, or null if it is not installed.</summary>
    public static string? Find(string program) =>
        SearchPath.Candidates(program, Environment.GetEnvironmentVariable("PATH")).FirstOrDefault(File.Exists);

    /// <summary>Starts a program with pipes for its input, output and errors.</summary>
    /// <exception cref="MissingProgramException">The program is not installed.</exception>
    public static Process Start(string program, string package, string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        start.Environment["LC_ALL"] = "C";
        try
        {
            return Process.Start(start) ?? throw new IOException($"no process for {program}");
        }
        catch (Win32Exception e)
        {
            throw new MissingProgramException(
                program, $"{program} cannot be started: install {package} (Debian: apt-get install {package})", e);
        }
    }
}

public sealed class MissingProgramException(string program, string message, Exception cause) : IOException(message, cause)
{
    public string Program => program;
}
