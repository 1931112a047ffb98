using Cluster.Model;

namespace Cluster.Cli.CommandLine;

internal static class FlagResults
{
    /// <summary>Returns the value or throws, adding the flag's name to an error that begins with the value.</summary>
    public static T OrFail<T>(this Result<T> result, Option flag) =>
        result.Error is { } error ? throw new CliException($"{flag.Name} {error.Message}") : result.Value;
}
