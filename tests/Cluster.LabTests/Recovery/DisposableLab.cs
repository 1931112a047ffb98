using Cluster.LabTests.Labs;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>A lab for one test that takes its cluster apart, so that no other test could use it afterwards.</summary>
internal static class DisposableLab
{
    /// <param name="suffix">Up to five letters that tell the lab from the others of this process.</param>
    public static Lab Create(string suffix, int managers, int workers) =>
        new($"{Lab.NamePrefix}{Environment.ProcessId}{suffix}", managers, workers);

    /// <summary>Starts the lab, runs the test, and destroys the lab. A failure prints the logs of its hosts.</summary>
    public static async Task UseAsync(
        this Lab lab,
        ITestOutputHelper output,
        Func<Task> test,
        CancellationToken ct,
        params string[] options
    )
    {
        try
        {
            await lab.UpAsync(["--no-stack", .. options], ct);
            await test();
        }
        catch
        {
            foreach (string host in lab.Hosts)
            {
                output.WriteLine(
                    $"--- {host}\n{(await lab.RunAsync(["logs", host, "-n100"], CancellationToken.None)).Output}"
                );
            }

            throw;
        }
        finally
        {
            await lab.DownAsync(CancellationToken.None);
        }
    }

    /// <summary>Runs a shell script on a host until its first failure, and returns its output.</summary>
    public static async Task<string> TypeAsync(
        this Lab lab,
        ITestOutputHelper output,
        string host,
        string directory,
        string script,
        CancellationToken ct
    )
    {
        string[] command = ["bash", "-eo", "pipefail", "-c", $"cd '{directory}'\nset -x\n{script}"];
        CommandResult result = await lab.ExecuteAsync(host, command, ct);
        output.WriteLine($"--- on {host}\n{result.Errors}\n{result.Output}");
        return (result with { Command = $"the script on {host}" }).OrThrow().Output;
    }
}
