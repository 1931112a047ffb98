using Grpc.Core;

namespace Cluster.Client.Build.Transfer;

/// <summary>
/// Repeats a build or a load whose connection was lost. That is cheap on the same manager, which has kept the chunks
/// and the steps so far. If that manager is down, another one of the context takes over.
/// </summary>
internal static class ManagerFailover
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <param name="context">Gets a warning for each lost connection.</param>
    /// <param name="daemon">A remote connection with no other call in progress.</param>
    /// <param name="attemptAsync">Makes the call from its beginning.</param>
    /// <param name="canRepeat">False if the input can be read only once.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task<T> RunAsync<T>(
        CliContext context,
        DaemonConnection daemon,
        Func<Task<T>> attemptAsync,
        bool canRepeat,
        CancellationToken ct
    )
    {
        int attempts = canRepeat ? MaxAttempts : 1;
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                T result = await attemptAsync();
                daemon.RememberManager();
                return result;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
            {
                throw TooOld(daemon);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && !ct.IsCancellationRequested)
            {
                if (!daemon.IsLost(e))
                {
                    // The manager's own reason, such as a registry that is down, has nothing to do with a leader.
                    throw e.Status.DebugException is null ? new CliException(e.Status.Detail) : daemon.Explain(e);
                }

                if (attempt == attempts)
                {
                    throw new CliException(
                        $"lost the connection to manager {daemon.Manager} ({e.Status.Detail}): "
                            + "run the command again, which sends only what is still missing"
                    );
                }

                await context.Error.WriteLineAsync(
                    $"warning: lost the connection to manager {daemon.Manager}, trying again ({e.Status.Detail})"
                );
                await Task.Delay(Pause, context.Time, ct);

                // A manager that accepts connections and fails twice is not asked a third time.
                string? failed = attempt > 1 ? daemon.Manager : null;
                daemon.ChooseAgain(address => address == failed);
            }
        }
    }

    public static CliException TooOld(DaemonConnection daemon) =>
        new(
            $"manager {daemon.Manager} runs an earlier release, which cannot build, load or list images through a "
                + "context: upgrade it, choose another manager with --host, or run the command on a manager"
        );
}
