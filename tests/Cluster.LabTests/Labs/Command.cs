using System.Diagnostics;
using System.Text;

namespace Cluster.LabTests.Labs;

/// <summary>Runs a program to its end. A cancelled run is killed with all that it started.</summary>
internal static class Command
{
    /// <summary>Without stdin.</summary>
    public static Task<CommandResult> RunAsync(string program, IEnumerable<string> arguments, CancellationToken ct) =>
        RunAsync(program, arguments, input: default, ct);

    public static async Task<CommandResult> RunAsync(string program, IEnumerable<string> arguments, ReadOnlyMemory<byte> input, CancellationToken ct)
    {
        var start = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start");
        await process.StandardInput.BaseStream.WriteAsync(input, ct);
        process.StandardInput.Close();
        StringBuilder output = new(), errors = new();
        try
        {
            await Task.WhenAll(
                CollectAsync(process.StandardOutput, output, ct), CollectAsync(process.StandardError, errors, ct), process.WaitForExitAsync(ct));
            return new CommandResult(Describe(start), process.ExitCode, output.ToString().TrimEnd(), errors.ToString().TrimEnd());
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new TimeoutException($"'{Describe(start)}' took too long and was killed. It had printed:\n{output}\n{errors}".TrimEnd());
        }
    }

    /// <summary>What has been read stays in the text after a cancellation.</summary>
    private static async Task CollectAsync(StreamReader stream, StringBuilder text, CancellationToken ct)
    {
        var buffer = new char[4096];
        for (int count; (count = await stream.ReadAsync(buffer, ct)) > 0;)
        {
            text.Append(buffer, 0, count);
        }
    }

    private static string Describe(ProcessStartInfo start) => $"{Path.GetFileName(start.FileName)} {string.Join(' ', start.ArgumentList)}";
}
