using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;

namespace Cluster.Agent.Standalone;

/// <summary>
/// The lifecycle of a standalone container: the transition for each event, and the next step. Pure. Restarts follow
/// Docker's rules: the delay starts at 100 ms, doubles up to a minute, and is reset after a run of 10 s.
/// </summary>
internal static class ContainerStateMachine
{
    /// <summary>Docker's exit code for an exit that was not observed.</summary>
    public const int UnseenExitCode = 255;

    private const int KilledExitCode = 137, NotStartedExitCode = 127;

    private static readonly TimeSpan
        FirstDelay = TimeSpan.FromMilliseconds(100), LongestDelay = TimeSpan.FromMinutes(1), GoodRun = TimeSpan.FromSeconds(10),
        ReadersTimeout = TimeSpan.FromSeconds(5);

    /// <param name="stopping">The options of the stop request. Null means those of the container's spec.</param>
    public static LocalStep Next(this StandaloneContainer container, StopOptions? stopping, ClusterTime now) => container.Status switch
    {
        { State: LocalState.Removing } => new LocalStep.Remove(TimeoutOf(container.Status)),
        { State: LocalState.Running, IsStopped: true } => new LocalStep.Stop(stopping ?? container.Stopping),
        { State: LocalState.Running } => new LocalStep.Watch(),
        { IsClear: false } => new LocalStep.Clear(TimeoutOf(container.Status)),
        { State: LocalState.Restarting, NextStartAt: var at, RestartDelay: var most } when at > now && at - now <= most => new LocalStep.Pause(at),
        { State: LocalState.Starting or LocalState.Restarting } => new LocalStep.Start(),
        _ => new LocalStep.Rest(),
    };

    /// <summary>Handles a start request.</summary>
    public static StandaloneContainer Start(this StandaloneContainer container) => container.Status.State is LocalState.Created or LocalState.Exited
        or LocalState.Restarting
        ? container.With(status => status with
        {
            State = LocalState.Starting, IsStopped = false, IsStartedAgain = false, Error = "", Restarts = 0, RestartDelay = TimeSpan.Zero,
            NextStartAt = default, IsKilled = false,
        })
        : container;

    /// <summary>Handles a stop request.</summary>
    /// <param name="container">The container; unchanged if it is not running.</param>
    /// <param name="now">The exit time, if the container has not started yet.</param>
    /// <param name="isStartedAgain">The container is restarted right after it exits, so it is not auto-removed.</param>
    public static StandaloneContainer Stop(this StandaloneContainer container, ClusterTime now, bool isStartedAgain = false)
    {
        StandaloneContainer stopped = container.With(status => status with { IsStopped = true, IsStartedAgain = isStartedAgain, IsPaused = false });
        return container.Status.State switch
        {
            LocalState.Running or LocalState.Removing => stopped,
            LocalState.Starting => stopped.End(KilledExitCode, now).With(static status => status with { IsClear = false }),
            LocalState.Restarting => stopped.End(container.Status.ExitCode, container.Status.FinishedAt),
            _ => container,
        };
    }

    /// <summary>Handles a request for SIGKILL. A stop that is under way stays one.</summary>
    public static StandaloneContainer Kill(this StandaloneContainer container, ClusterTime now) =>
        container.Status.IsStopped ? container
            : container.Stop(now).With(static status => status with { IsKilled = true });

    /// <summary>Handles a remove request. A running container is killed.</summary>
    /// <param name="container">The container, which may already be in removal.</param>
    /// <param name="withVolumes">Also removes its anonymous volumes.</param>
    public static StandaloneContainer Remove(this StandaloneContainer container, bool withVolumes = false) => container.With(status => status with
    {
        State = LocalState.Removing,
        RemovesVolumes = status.RemovesVolumes || withVolumes,
        IsStopped = true,
        IsPaused = false,
        Pid = 0,
        Addresses = [],
        ExitCode = status.State == LocalState.Running ? KilledExitCode : status.ExitCode,
    });

    /// <param name="isChecked">The container has a health check.</param>
    public static StandaloneContainer Started(
        this StandaloneContainer container, int pid, ValueList<string> addresses, ClusterTime now, bool isChecked = false) =>
        container.Status.State is LocalState.Starting or LocalState.Restarting
            ? container.With(status => status with
            {
                State = LocalState.Running, StartedAt = now, Pid = pid, Addresses = addresses, Error = "", WasOutOfMemory = false, IsClear = false,
                Health = isChecked ? LocalHealth.Unknown : null,
            })
            : container;

    /// <summary>
    /// A failed manual start is reported to the caller; a failed automatic restart counts as a run that failed.
    /// </summary>
    public static StandaloneContainer StartFailed(this StandaloneContainer container, string error, ClusterTime now)
    {
        int exitCode = ProgramExit.OfFailedStart(error) ?? NotStartedExitCode;
        StandaloneContainer next = container.Status.State switch
        {
            LocalState.Starting => container.End(exitCode, now),
            LocalState.Restarting => container.EndOrRestart(exitCode, ran: TimeSpan.Zero, now),
            _ => container,
        };
        return next == container ? container : next.With(status => status with { Error = error, IsClear = false });
    }

    public static StandaloneContainer Exited(
        this StandaloneContainer container, int exitCode, bool isOutOfMemory, ClusterTime at, string eviction = "")
    {
        if (container.Status.State != LocalState.Running) return container;
        TimeSpan ran = at > container.Status.StartedAt ? at - container.Status.StartedAt : TimeSpan.Zero;
        return container.EndOrRestart(exitCode, ran, at)
            .With(status => status with { WasOutOfMemory = isOutOfMemory, Error = eviction, IsClear = false });
    }

    /// <summary>Marks the container as paused or resumed.</summary>
    public static StandaloneContainer Pause(this StandaloneContainer container, bool isPaused) => container.Status.State == LocalState.Running
        ? container.With(status => status with { IsPaused = isPaused })
        : container;

    /// <summary>Records that the container is attached to its current networks.</summary>
    public static StandaloneContainer Attached(this StandaloneContainer container, LocalPlaces networks, ValueList<string> addresses) =>
        container.Status.State == LocalState.Running
            ? container.With(status => status with { Attached = networks, Addresses = addresses })
            : container;

    /// <summary>Records a health check result, unless the container has exited meanwhile.</summary>
    public static StandaloneContainer Checked(
        this StandaloneContainer container, HealthResult result, HealthMonitor watch, ClusterTime beganAt, ClusterTime now) =>
        container.Status.State != LocalState.Running ? container
            : container.With(status => status with { Health = (status.Health ?? LocalHealth.Unknown).After(result, watch, beganAt, now) });

    public static StandaloneContainer Cleared(this StandaloneContainer container) => container.With(static status => status with { IsClear = true });

    /// <summary>Returns the events to publish for a transition.</summary>
    public static IEnumerable<LocalAction> Between(StandaloneContainer before, StandaloneContainer after)
    {
        bool ran = before.Status.State == LocalState.Running, runs = after.Status.State == LocalState.Running;
        if (before.Name != after.Name) yield return LocalAction.Rename;
        if ((before.Spec.Resources, before.Spec.Restart) != (after.Spec.Resources, after.Spec.Restart))
            yield return LocalAction.Update;
        if (before.Status.IsPaused != after.Status.IsPaused) yield return after.Status.IsPaused ? LocalAction.Pause : LocalAction.Unpause;
        if (runs && !ran) yield return LocalAction.Start;
        if (runs && after.Status.Health is { State: not LocalHealthState.Starting } health && health.State != before.Status.Health?.State)
            yield return LocalAction.Health;
        if (ran && !runs) yield return LocalAction.Die;
        if (ran && !runs && before.Status is { IsStopped: true, IsKilled: false }) yield return LocalAction.Stop;
    }

    /// <summary>Reconciles the stored state with the runtime's after a restart of the daemon.</summary>
    /// <param name="container">The stored container.</param>
    /// <param name="found">The container as found in the runtime. Null if it is absent.</param>
    /// <param name="isNewBoot">The machine itself was restarted.</param>
    /// <param name="now">The current time, also used for an exit that was not observed.</param>
    public static StandaloneContainer Adopt(this StandaloneContainer container, RuntimeTask? found, bool isNewBoot, ClusterTime now)
    {
        container = container.With(static status => status with { IsClear = false });
        switch (container.Status.State)
        {
            case LocalState.Starting or LocalState.Restarting when found?.State is RuntimeTaskState.Running or RuntimeTaskState.Stopped:
                // If the container has already exited, the wait for it completes at once.
                return container.Started(found.Pid, container.Status.Addresses, now, isChecked: found.Health is not null).OnItsNetworks();
            case LocalState.Running when found?.State is RuntimeTaskState.Running or RuntimeTaskState.Stopped:
                return container.OnItsNetworks();
            case LocalState.Running:
                return container.Exited(UnseenExitCode, isOutOfMemory: false, now);
            case LocalState.Exited when isNewBoot && container.Spec.Restart == LocalRestart.Always:
                return container.With(status => status with { State = LocalState.Restarting, IsStopped = false, NextStartAt = now });
            default:
                return container;
        }
    }

    private static StandaloneContainer OnItsNetworks(this StandaloneContainer container) =>
        container.Attached(container.Places, container.Status.Addresses);

    /// <summary>
    /// Returns how long clients may take to read the last run's output: unlimited, unless a request or restart is
    /// waiting for the next step.
    /// </summary>
    private static TimeSpan TimeoutOf(LocalStatus status) =>
        status is { IsStopped: false, State: LocalState.Exited or LocalState.Removing } ? Timeout.InfiniteTimeSpan : ReadersTimeout;

    private static StandaloneContainer EndOrRestart(this StandaloneContainer container, int exitCode, TimeSpan ran, ClusterTime now)
    {
        LocalStatus before = container.Status;
        bool isRestarted = !before.IsStopped && container.Spec.Restart switch
        {
            LocalRestart.Always or LocalRestart.UnlessStopped => true,
            LocalRestart.OnFailure => exitCode != 0 && (container.Spec.RestartAttempts == 0 || before.Restarts < container.Spec.RestartAttempts),
            _ => false,
        };
        StandaloneContainer ended = container.End(exitCode, now);
        if (!isRestarted) return ended;
        TimeSpan delay = ran >= GoodRun || before.RestartDelay == TimeSpan.Zero ? FirstDelay
            : before.RestartDelay < LongestDelay / 2 ? 2 * before.RestartDelay : LongestDelay;
        return ended.With(status => status with
        {
            State = LocalState.Restarting, Restarts = before.Restarts + 1, RestartDelay = delay, NextStartAt = now + delay,
        });
    }

    private static StandaloneContainer End(this StandaloneContainer container, int exitCode, ClusterTime now) => container.With(status => status with
    {
        State = container.Spec.IsRemovedAtEnd && !status.IsStartedAgain ? LocalState.Removing
            : status.StartedAt == default ? LocalState.Created : LocalState.Exited,
        ExitCode = exitCode,
        FinishedAt = now,
        IsPaused = false,
        Pid = 0,
        Addresses = [],
        Attached = default,
    });

    private static StandaloneContainer With(this StandaloneContainer container, Func<LocalStatus, LocalStatus> change) =>
        container with { Status = change(container.Status) };
}
