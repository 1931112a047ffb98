using Cluster.Client.Stacks;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Cli.Stacks;

/// <summary>Watches what the leader does with a stack, also across elections and restarts of the daemon.</summary>
internal static class StackPolling
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(1);

    /// <summary>Reads the stack until <paramref name="find"/> returns a result.</summary>
    /// <exception cref="CliException">The stack was removed.</exception>
    public static async Task<T> UntilAsync<T>(
        DaemonConnection daemon,
        StackRecord stack,
        Func<StackRecord, Task<T?>> find,
        CancellationToken ct
    )
        where T : class
    {
        string removed = $"stack {stack.Name} was removed in the meantime";
        long heard = daemon.Clock.GetTimestamp();
        while (true)
        {
            try
            {
                StackRecord now = (await daemon.GetStackAsync(stack.Id.ToString(), ct)).ToModel();
                if (await find(now.Removing ? throw new CliException(removed) : now) is { } result)
                {
                    return result;
                }

                heard = daemon.Clock.GetTimestamp();
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
            {
                throw new CliException(removed);
            }
            catch (Exception e) when (IsOutage(e) && daemon.Clock.GetElapsedTime(heard) < MaxOutage)
            {
                // The next leader continues from the stored state.
            }

            await Task.Delay(Period, daemon.Clock, ct);
        }
    }

    /// <summary>Returns the release that made the stack's current revision, or an earlier one.</summary>
    public static async Task<StackRelease> ReleaseOfAsync(
        DaemonConnection daemon,
        StackRecord stack,
        int revision,
        CancellationToken ct
    )
    {
        if (stack.Revision.Number == revision && stack.Release is { } latest)
        {
            return latest;
        }

        IReadOnlyList<Revision> history = (await daemon.ListRevisionsAsync(stack.Id.ToString(), ct)).Revisions;
        return history.FirstOrDefault(one => one.Key.Number == revision)?.Release
            ?? throw new CliException($"revision {revision} is no longer in the history of stack {stack.Name}");
    }

    private static bool IsOutage(Exception e) =>
        e
            is DaemonNotRunningException
                or RpcException { StatusCode: StatusCode.Unavailable or StatusCode.DeadlineExceeded };
}
