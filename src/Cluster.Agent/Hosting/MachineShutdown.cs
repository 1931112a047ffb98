namespace Cluster.Agent.Hosting;

/// <summary>
/// Detects whether the daemon is stopping because the machine shuts down. In that case containers must stop before the
/// network does.
/// </summary>
public static class MachineShutdown
{
    /// <summary>
    /// Longer than systemd takes to answer on a busy machine, but short enough not to hold up a restart of the daemon
    /// alone.
    /// </summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <param name="timeProvider">The clock.</param>
    /// <param name="systemctl">The program that queries systemd.</param>
    /// <returns>False if the state is unknown: containers then keep running, as when only the daemon stops.</returns>
    public static async Task<bool> HasBegunAsync(TimeProvider timeProvider, string systemctl = "systemctl")
    {
        using CancellationTokenSource timeout = new(Timeout, timeProvider);
        try
        {
            (_, string state, _) = await Tool.RunAsync(systemctl, "systemd", ["is-system-running"], input: null, timeout.Token);
            return state.Trim() == "stopping";
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
