using System.Collections;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Cluster.Dashboard.Volumes;
using Grpc.Core;

namespace Cluster.Dashboard.Server;

/// <summary>
/// Runs <c>cluster</c> for a user of the dashboard. Each of its calls carries the user's certificate, so the managers
/// authorize it like any other call of the page.
/// </summary>
/// <param name="caller">The header that identifies the user.</param>
/// <param name="options">The server's options.</param>
internal sealed class DelegatedCommands(Metadata.Entry caller, DashboardOptions options)
{
    private const int MaxRunning = 8;
    private const int FailureCode = 1;

    /// <summary>Longer than the command line itself takes to clean up after an interruption.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(40);

    private static readonly SemaphoreSlim Places = new(MaxRunning);

    /// <inheritdoc cref="CommandRunner"/>
    public async Task<int> RunAsync(
        IReadOnlyList<string> arguments,
        TextWriter output,
        TextWriter errors,
        CancellationToken ct
    )
    {
        if (!await Places.WaitAsync(TimeSpan.Zero, ct))
        {
            await errors.WriteLineAsync($"cluster: this manager already runs {MaxRunning} commands: try again later");
            return FailureCode;
        }

        try
        {
            using Process process = Process.Start(Describe(arguments))!;
            return await FollowAsync(process, output, errors, ct);
        }
        catch (Win32Exception e)
        {
            await errors.WriteLineAsync($"cluster: this manager cannot start {options.CliPath}: {e.Message}");
            return FailureCode;
        }
        finally
        {
            Places.Release();
        }
    }

    private ProcessStartInfo Describe(IReadOnlyList<string> arguments)
    {
        ProcessStartInfo start = new(options.CliPath, [.. arguments, "--context", DelegatedContext.Name])
        {
            WorkingDirectory = "/",
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        start.Environment[DelegatedContext.HeaderVariable] = $"{caller.Key}:{caller.Value}";
        start.Environment[DelegatedContext.SocketVariable] = options.NodeSocketPath;

        // A binary that is not native needs these to find its runtime.
        foreach (DictionaryEntry entry in Environment.GetEnvironmentVariables())
        {
            if (entry.Key is string name && name.StartsWith("DOTNET_", StringComparison.Ordinal))
            {
                start.Environment[name] = (string?)entry.Value;
            }
        }

        return start;
    }

    private async Task<int> FollowAsync(Process process, TextWriter output, TextWriter errors, CancellationToken ct)
    {
        process.StandardInput.Close();
        Task copying = Task.WhenAll(
            CopyAsync(process.StandardOutput, output),
            CopyAsync(process.StandardError, errors)
        );
        try
        {
            await process.WaitForExitAsync(ct);
            return process.ExitCode;
        }
        finally
        {
            await StopAsync(process);
            await copying;
        }
    }

    private async Task StopAsync(Process process)
    {
        if (process.HasExited)
        {
            return;
        }

        // Process.Kill sends SIGKILL, after which the command could not clean up.
        string id = process.Id.ToString(CultureInfo.InvariantCulture);
        using Process signal = Process.Start("/bin/sh", ["-c", "kill -TERM \"$0\"", id]);
        try
        {
            await process.WaitForExitAsync().WaitAsync(StopTimeout, options.TimeProvider);
        }
        catch (TimeoutException)
        {
            process.Kill();
        }
    }

    private static async Task CopyAsync(StreamReader from, TextWriter to)
    {
        while (await from.ReadLineAsync() is { } line)
        {
            await to.WriteAsync(line + "\n");
        }
    }
}
