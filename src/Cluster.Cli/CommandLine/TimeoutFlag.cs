using Cluster.Model;

namespace Cluster.Cli.CommandLine;

/// <summary>The flag of commands that wait with a <see cref="WaitTimeout"/>.</summary>
internal static class TimeoutFlag
{
    public static Option<TimeSpan?> Create() =>
        new("--timeout")
        {
            Description = "Maximum time to wait, such as 2m; the operation continues after the timeout",
            CustomParser = result =>
            {
                Result<TimeSpan> timeout = GoDuration.Parse(result.Tokens[0].Value);
                if (timeout.IsOk)
                    return timeout.Value;
                result.AddError($"--timeout: {timeout.Error!.Message}");
                return null;
            },
        };
}
