using System.Diagnostics;
using Cluster.Backups.Volumes;
using Cluster.Client;

namespace Cluster.Backups.Catalog;

/// <summary>Runs restic once on this machine.</summary>
internal static class ResticProcess
{
    private const int MaxErrorLines = 3;

    /// <summary>The time for restic to remove its lock.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    /// <param name="start">The command line and environment.</param>
    /// <param name="writeAsync">Writes standard input, or is null. If it fails, restic saves nothing.</param>
    /// <param name="readAsync">Reads standard output.</param>
    /// <param name="time">Measures how long restic may take to stop.</param>
    /// <param name="ct">Stops restic.</param>
    /// <returns>Null on success, else restic's last words.</returns>
    public static async Task<string?> RunAsync(
        ProcessStartInfo start,
        Func<Stream, Task>? writeAsync,
        Func<Stream, Task> readAsync,
        TimeProvider time,
        CancellationToken ct
    )
    {
        ct.ThrowIfCancellationRequested();
        using Process restic = PipedProcess.Start(start, "install it (Debian: apt-get install restic)");
        try
        {
            Task<string> errors = restic.StandardError.ReadToEndAsync(CancellationToken.None);
            Task reading = ReadAsync(restic, readAsync, time, ct);
            await WriteAsync(restic, writeAsync, time).WaitAsync(ct);
            await reading.WaitAsync(ct);
            await restic.WaitForExitAsync(ct);
            ct.ThrowIfCancellationRequested();
            return restic.ExitCode == 0 ? null : LastWords(await errors.WaitAsync(ct), restic.ExitCode);
        }
        finally
        {
            await StopAsync(restic, time);
        }
    }

    /// <summary>Closes the input only after all of it, because restic would save a part as the whole.</summary>
    private static async Task WriteAsync(Process restic, Func<Stream, Task>? writeAsync, TimeProvider time)
    {
        try
        {
            await (writeAsync?.Invoke(restic.StandardInput.BaseStream) ?? Task.CompletedTask);
            restic.StandardInput.Close();
        }
        catch (IOException)
        {
            // If the pipe is broken, restic has ended and says why.
            if (!await ExitsSoonAsync(restic, time) || restic.ExitCode == 0)
            {
                throw;
            }
        }
    }

    private static async Task ReadAsync(
        Process restic,
        Func<Stream, Task> readAsync,
        TimeProvider time,
        CancellationToken ct
    )
    {
        try
        {
            await readAsync(restic.StandardOutput.BaseStream);
            await restic.StandardOutput.BaseStream.CopyToAsync(Stream.Null, ct);
        }
        catch (Exception) when (!ct.IsCancellationRequested)
        {
            // If restic has failed, the reader's complaint about a truncated input would hide the cause.
            if (!await ExitsSoonAsync(restic, time) || restic.ExitCode == 0)
            {
                throw;
            }
        }
    }

    private static async Task StopAsync(Process restic, TimeProvider time)
    {
        if (restic.HasExited)
        {
            return;
        }

        if (!OperatingSystem.IsWindows())
        {
            Interop.Interrupt(restic.Id);
        }

        if (!await ExitsSoonAsync(restic, time))
        {
            restic.Kill(entireProcessTree: true);

            // Its lock is not stale until the process is gone.
            await ExitsSoonAsync(restic, time);
        }
    }

    private static async Task<bool> ExitsSoonAsync(Process restic, TimeProvider time)
    {
        using CancellationTokenSource limit = new(Grace, time);
        await restic.WaitForExitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return restic.HasExited;
    }

    /// <summary>restic prints its retries before the reason, and may print advice or a stack trace after it.</summary>
    private static string LastWords(string errors, int exitCode)
    {
        string[] lines = errors.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        int reason = Array.FindIndex(lines, static line =>
            line.StartsWith("Fatal:", StringComparison.Ordinal)
            || line.Contains("already locked", StringComparison.Ordinal)
        );
        string words =
            reason >= 0
                ? ResticErrors.WithCause(ResticErrors.Shorten(lines[reason]), lines)
                : ResticErrors.Summarize(lines, MaxErrorLines);
        return words.Length > 0 ? words.Replace("Fatal: ", "", StringComparison.Ordinal) : $"exit code {exitCode}";
    }
}
