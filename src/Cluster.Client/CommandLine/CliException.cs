using Cluster.Model;

namespace Cluster.Client.CommandLine;

/// <summary>Ends a command with one line that says what was rejected, why, and what to do.</summary>
/// <param name="message">The line.</param>
/// <param name="exitCode">Null means the command's usual failure code.</param>
internal class CliException(string message, int? exitCode = null) : Exception(message)
{
    public int? ExitCode { get; } = exitCode;
}

internal static class CliResults
{
    public static T OrFail<T>(this Result<T> result) => result.Error is { } error ? throw new CliException(error.Message) : result.Value;

    /// <summary>Returns the value or throws, adding a subject to an error that does not name one.</summary>
    public static T OrFail<T>(this Result<T> result, string subject) =>
        result.Error is { } error ? throw new CliException($"{subject}: {error.Message}") : result.Value;
}
