using Grpc.Core;

namespace Cluster.Client.CommandLine;

/// <summary>
/// Limits how long a command waits for work that the cluster continues anyway: until it is done, <c>--timeout</c>
/// expires, or Ctrl-C.
/// </summary>
internal static class WaitTimeout
{
    /// <summary>The longest duration that a timer accepts.</summary>
    private static readonly TimeSpan Unlimited = TimeSpan.FromDays(49);

    /// <param name="context">Provides the clock.</param>
    /// <param name="timeout">Null means no timeout.</param>
    /// <param name="goesOn">Describes the work that the cluster continues, and how to check on it.</param>
    /// <param name="wait">Waits until its token is cancelled.</param>
    /// <param name="ct">Cancelled by Ctrl-C.</param>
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
            string why = ct.IsCancellationRequested ? "no longer waiting" : $"timed out after {GoDuration.Format(timeout!.Value)}";
            throw new CliException($"{why}; the cluster continues {goesOn}");
        }
    }
}
