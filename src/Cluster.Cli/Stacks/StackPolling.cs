using Cluster.Client.Stacks;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Cli.Stacks;

/// <summary>Watches what the leader does with a stack, also across elections and restarts of the daemon.</summary>
internal static class StackPolling
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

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
        while (true)
        {
            if (await Outages.RetryAsync(ReadAsync, daemon.Clock, ct) is { } result)
            {
                return result;
            }

            await Task.Delay(Period, daemon.Clock, ct);
        }

        async Task<T?> ReadAsync()
        {
            try
            {
                StackRecord now = (await daemon.GetStackAsync(stack.Id.ToString(), ct)).ToModel();
                return await find(now.Removing ? throw new CliException(removed) : now);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
            {
                throw new CliException(removed);
            }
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
}
