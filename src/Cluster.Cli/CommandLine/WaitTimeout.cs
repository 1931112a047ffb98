using Cluster.Model;
using Grpc.Core;

namespace Cluster.Cli.CommandLine;

/// <summary>How long a command waits for what the cluster does without it too: until that is done, <c>--timeout</c> is over, or Ctrl-C.</summary>
internal static class Patience
{
    /// <summary>A timer takes no more.</summary>
    private static readonly TimeSpan Unlimited = TimeSpan.FromDays(49);

    public static Option<TimeSpan?> CreateTimeout() => new("--timeout")
    {
        Description = "Wait no longer than this, such as 2m; what was asked for goes on",
        CustomParser = result =>
        {
            Result<TimeSpan> timeout = GoDuration.Parse(result.Tokens[0].Value);
            if (timeout.IsOk) return timeout.Value;
            result.AddError($"--timeout: {timeout.Refusal!.Message}");
            return null;
        },
    };

    /// <param name="context">With the time.</param>
    /// <param name="timeout">Null: none.</param>
    /// <param name="goesOn">What the cluster goes on with, and how to look at it.</param>
    /// <param name="wait">The waiting; ends with its token.</param>
    /// <param name="ct">Ctrl-C.</param>
    public static async Task WaitAsync(CliContext context, TimeSpan? timeout, string goesOn, Func<CancellationToken, Task> wait, CancellationToken ct)
    {
        using CancellationTokenSource limit = new(timeout < Unlimited ? timeout.Value : Timeout.InfiniteTimeSpan, context.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        try
        {
            await wait(ending.Token);
        }
        catch (Exception e) when (ending.IsCancellationRequested
            && e is OperationCanceledException or RpcException { StatusCode: StatusCode.Cancelled })
        {
            string why = ct.IsCancellationRequested ? "no longer waiting" : $"not done within {GoDuration.Format(timeout!.Value)}";
            throw new CliException($"{why}; the cluster goes on with {goesOn}");
        }
    }
}
