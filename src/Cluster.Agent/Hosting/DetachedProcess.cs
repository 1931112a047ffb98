using System.ComponentModel;
using System.Diagnostics;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Starts a program that outlives this process. It gets no pipes, which would break when this process exits, and a
/// session of its own, so that Ctrl-C does not reach it. .NET can do neither, so a shell prepares both and then becomes
/// the program: the process id stays the same, and the command line is exactly the program and its arguments.
/// </summary>
public sealed class DetachedProcess(string program, params string[] arguments)
{
    /// <summary>The file that receives standard output and standard error.</summary>
    public string OutputFile { get; init; } = "/dev/null";

    /// <summary>Whether <see cref="OutputFile"/> is emptied first. By default, output is appended.</summary>
    public bool TruncatesOutput { get; init; }

    /// <summary>Whether standard error is kept out of <see cref="OutputFile"/>.</summary>
    public bool DiscardsErrors { get; init; }

    /// <summary>Whether the core dump limit, which the daemon lowers for itself, is raised to the hard limit.</summary>
    public bool AllowsCoreDumps { get; init; }

    /// <summary>Variables that are set in addition to those of this process.</summary>
    public Dictionary<string, string> Environment { get; } = new(StringComparer.Ordinal);

    /// <summary>Disposing the result leaves the program running. A missing program exits with code 127.</summary>
    /// <exception cref="Win32Exception">The shell cannot be started.</exception>
    public Process Start() => Process.Start(ToStartInfo()) ?? throw new IOException($"no process for {program}");

    internal ProcessStartInfo ToStartInfo()
    {
        string limits = AllowsCoreDumps ? "ulimit -Sc $(ulimit -Hc); " : "";
        string output = TruncatesOutput ? ">" : ">>";
        string errors = DiscardsErrors ? "/dev/null" : "&1";

        // The file and the command are parameters of the script, so the shell interprets nothing in them.
        string script = $"{limits}exec setsid \"$@\" </dev/null {output}\"$0\" 2>{errors}";
        ProcessStartInfo start = new("/bin/sh", ["-c", script, OutputFile, program, .. arguments])
        {
            WorkingDirectory = "/",
        };
        foreach ((string name, string value) in Environment)
        {
            start.Environment[name] = value;
        }

        return start;
    }
}
