namespace Cluster.Agent.Volumes;

/// <summary>
/// Kills the containers of tasks at a given time, also when the daemon has ended or hangs. It remembers the times
/// across restarts of the daemon, but not across a reboot, which ends the containers too.
/// </summary>
public interface IVolumeWatchdog
{
    /// <summary>The time since the machine has booted, including the time in which it was suspended.</summary>
    TimeSpan Now { get; }

    /// <summary>Watches these tasks and no others.</summary>
    /// <param name="deadlines">A task without a time keeps the one that it has, or is not watched if it has
    /// none.</param>
    /// <exception cref="IOException">The former times still count.</exception>
    void Watch(IReadOnlyList<(TaskId TaskId, TimeSpan? KillAt)> deadlines);
}

/// <summary>What the agent needs to copy and move volumes.</summary>
/// <param name="Exists">Says whether the node has a volume.</param>
/// <param name="GetImageAsync">Makes an image ready for containers, unless it is.</param>
public sealed record VolumeRuntime(
    IVolumeSnapshots Snapshots, IVolumeWatchdog Watchdog, Func<string, bool> Exists, Func<string, CancellationToken,
        Task> GetImageAsync);
