using Grpc.Core;

namespace Cluster.Client.Connection;

/// <summary>Waits for a removed object, which exists until its last container has exited.</summary>
internal static class Removal
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(200);

    /// <param name="context">Provides the clock.</param>
    /// <param name="find">Looks the object up by id, because a new object may already have its name.</param>
    /// <param name="ct">Cancels the wait.</param>
    public static async Task WaitUntilGoneAsync(CliContext context, Func<Task> find, CancellationToken ct)
    {
        while (await IsThereAsync(find)) await Task.Delay(PollPeriod, context.Time, ct);
    }

    private static async Task<bool> IsThereAsync(Func<Task> find)
    {
        try
        {
            await find();
            return true;
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.Unavailable)
        {
            // The answer is unknown while there is no leader.
            return e.StatusCode == StatusCode.Unavailable;
        }
    }
}
