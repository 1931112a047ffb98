using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Cluster.Manager.Git;

/// <summary>A program that runs with only the given environment, without input, and for a limited time.</summary>
/// <param name="Command">The program and its arguments.</param>
internal sealed record ChildProcess(
    IReadOnlyList<string> Command,
    IReadOnlyDictionary<string, string> Variables,
    string Directory,
    TimeSpan Timeout
)
{
    /// <summary>The exit code if the program is not installed.</summary>
    public const int NotFound = 127;

    private const int MaxLineLength = 2000;

    /// <summary>How much later than this daemon timeout(1) ends the program, which matters if the daemon has died.</summary>
    private static readonly TimeSpan OrphanMargin = TimeSpan.FromSeconds(10);

    /// <param name="onOutput">Receives each line of standard output. If it throws, the program is killed.</param>
    /// <param name="onError">The same for standard error, on another thread.</param>
    /// <returns>The exit code, or null after the timeout.</returns>
    public async Task<int?> RunAsync(
        Action<string> onOutput,
        Action<string> onError,
        TimeProvider time,
        CancellationToken ct
    )
    {
        using CancellationTokenSource limit = new(Timeout, time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        using Process process = Start();
        try
        {
            process.StandardInput.Close();
            Task output = ReadLinesAsync(process.StandardOutput, onOutput, ending.Token);
            Task errors = ReadLinesAsync(process.StandardError, onError, ending.Token);

            // If one reader fails, the other would wait for a program that is blocked on a full pipe.
            await await Task.WhenAny(output, errors);
            await Task.WhenAll(output, errors);
            await process.WaitForExitAsync(ending.Token);
            return process.ExitCode;
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
                await process.WaitForExitAsync(CancellationToken.None);
            }
        }
    }

    private Process Start()
    {
        string seconds = Math.Ceiling((Timeout + OrphanMargin).TotalSeconds).ToString(CultureInfo.InvariantCulture);
        ProcessStartInfo start = new("timeout", ["--signal=KILL", seconds, .. Command])
        {
            WorkingDirectory = Directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin";
        foreach ((string name, string value) in Variables)
        {
            start.Environment[name] = value;
        }

        return Process.Start(start)!;
    }

    /// <summary>Cuts long lines short, because a remote server or a build step decides their length.</summary>
    private static async Task ReadLinesAsync(StreamReader reader, Action<string> onLine, CancellationToken ct)
    {
        char[] buffer = new char[4096];
        StringBuilder line = new();
        for (int count; (count = await reader.ReadAsync(buffer, ct)) > 0; )
        {
            for (int i = 0; i < count; i++)
            {
                if (buffer[i] == '\n')
                {
                    onLine(line.ToString());
                    line.Clear();
                }
                else if (buffer[i] != '\r' && line.Length < MaxLineLength)
                {
                    line.Append(buffer[i]);
                }
            }
        }

        if (line.Length > 0)
        {
            onLine(line.ToString());
        }
    }
}
