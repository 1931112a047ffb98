using System.Diagnostics;
using Cluster.Agent.Hosting;

namespace Cluster.Network.Firewalls;

/// <summary>
/// Runs nft or iptables in the calling thread's network namespace, and blocks as the calls into the kernel do.
/// </summary>
internal static class FirewallProgram
{
    /// <param name="package">The package that provides the program.</param>
    /// <param name="input">Must fit into a pipe, unless the program reads all of it before it writes its output.</param>
    public static (int Code, string Output, string Errors) Run(
        string program,
        string package,
        string[] arguments,
        string input = ""
    )
    {
        using Process process = Tool.Start(program, package, arguments);

        // A warning for each rule could fill the pipe while the output is being read.
        string errors = "";
        Thread errorReader = new(() => errors = process.StandardError.ReadToEnd()) { IsBackground = true };
        errorReader.Start();
        try
        {
            process.StandardInput.Write(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program has ended already, and its exit code says why.
        }

        string output = process.StandardOutput.ReadToEnd();
        errorReader.Join();
        process.WaitForExit();
        return (process.ExitCode, output, errors);
    }
}
