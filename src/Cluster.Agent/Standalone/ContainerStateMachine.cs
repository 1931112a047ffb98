using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;

namespace Cluster.Agent.Local;

/// <summary>
/// The life of a container of this machine: what each event makes of it, and what is to be done next. Pure. Restarts go by Docker's rules: 100 ms
/// after the end, doubled up to a minute, from the beginning when it had run for 10 s.
/// </summary>
internal static class ContainerLife
{
    /// <summary>What Docker says of an end that nobody saw.</summary>
    public const int UnseenExitCode = 255;

    private const int KilledExitCode = 137, NotStartedExitCode = 127;

    private static readonly TimeSpan
        FirstDelay = TimeSpan.FromMilliseconds(100), LongestDelay = TimeSpan.FromMinutes(1), GoodRun = TimeSpan.FromSeconds(10),
        ReadersPatience = TimeSpan.FromSeconds(5);

    /// <param name="stopping">What somebody who wants it to be stopped has said of that; null: as its specification says.</param>
    public static LocalStep Next(this LocalContainer container, StopOptions? stopping, ClusterTime now) => container.Status switch
    {
        { State: LocalState.Removing } => new LocalStep.Remove(PatienceOf(container.Status)),
        { State: LocalState.Running, IsStopped: true } => new LocalStep.Stop(stopping ?? container.Stopping),
        { State: LocalState.Running } => new LocalStep.Watch(),
        { IsClear: false } => new LocalStep.Clear(PatienceOf(container.Status)),
        { State: LocalState.Restarting, NextStartAt: var at, RestartDelay: var most } when at > now && at - now <= most => new LocalStep.Pause(at),
        { State: LocalState.Starting or LocalState.Restarting } => new LocalStep.Start(),
        _ => new LocalStep.Rest(),
    };

    /// <summary>Somebody wants it to run.</summary>
    public static LocalContainer Start(this LocalContainer container) => container.Status.State is LocalState.Created or LocalState.Exited
        or LocalState.Restarting
        ? container.With(status => status with
        {
            State = LocalState.Starting, IsStopped = false, IsStartedAgain = false, Error = "", Restarts = 0, RestartDelay = TimeSpan.Zero,
            NextStartAt = default,
        })
        : container;

    /// <summary>Somebody wants it not to run.</summary>
    /// <param name="container">One that does not run stays as it is.</param>
    /// <param name="now">When it ends, if it has not begun.</param>
    /// <param name="isStartedAgain">As soon as it has ended, so it does not go by itself.</param>
    public static LocalContainer Stop(this LocalContainer container, ClusterTime now, bool isStartedAgain = false)
    {
        LocalContainer stopped = container.With(status => status with { IsStopped = true, IsStartedAgain = isStartedAgain, IsPaused = false });
        return container.Status.State switch
        {
            LocalState.Running or LocalState.Removing => stopped,
            LocalState.Starting => stopped.End(KilledExitCode, now).With(static status => status with { IsClear = false }),
            LocalState.Restarting => stopped.End(container.Status.ExitCode, container.Status.FinishedAt),
            _ => container,
        };
    }

    /// <summary>One that runs is killed.</summary>
    public static LocalContainer Remove(this LocalContainer container) => container.With(static status => status with
    {
        State = LocalState.Removing,
        IsStopped = true,
        IsPaused = false,
        Pid = 0,
        Addresses = [],
        ExitCode = status.State == LocalState.Running ? KilledExitCode : status.ExitCode,
    });

    /// <param name="isChecked">Its health is.</param>
    public static LocalContainer Started(
        this LocalContainer container, int pid, ValueList<string> addresses, ClusterTime now, bool isChecked = false) =>
        container.Status.State is LocalState.Starting or LocalState.Restarting
            ? container.With(status => status with
            {
                State = LocalState.Running, StartedAt = now, Pid = pid, Addresses = addresses, Error = "", WasOutOfMemory = false, IsClear = false,
                Health = isChecked ? LocalHealth.Unknown : null,
            })
            : container;

    /// <summary>Who has asked for it is told; when it was to start by itself, it is as if it had run and failed.</summary>
    public static LocalContainer StartFailed(this LocalContainer container, string error, ClusterTime now)
    {
        LocalContainer next = container.Status.State switch
        {
            LocalState.Starting => container.End(NotStartedExitCode, now),
            LocalState.Restarting => container.EndOrRestart(NotStartedExitCode, ran: TimeSpan.Zero, now),
            _ => container,
        };
        return next == container ? container : next.With(status => status with { Error = error, IsClear = false });
    }

    public static LocalContainer Exited(this LocalContainer container, int exitCode, bool isOutOfMemory, ClusterTime at)
    {
        if (container.Status.State != LocalState.Running) return container;
        TimeSpan ran = at > container.Status.StartedAt ? at - container.Status.StartedAt : TimeSpan.Zero;
        return container.EndOrRestart(exitCode, ran, at).With(status => status with { WasOutOfMemory = isOutOfMemory, IsClear = false });
    }

    /// <summary>Its processes wait, or go on.</summary>
    public static LocalContainer Pause(this LocalContainer container, bool isPaused) => container.Status.State == LocalState.Running
        ? container.With(status => status with { IsPaused = isPaused })
        : container;

    /// <summary>It is on its networks as they are now.</summary>
    public static LocalContainer Attached(this LocalContainer container, LocalPlaces networks, ValueList<string> addresses) =>
        container.Status.State == LocalState.Running
            ? container.With(status => status with { Attached = networks, Addresses = addresses })
            : container;

    /// <summary>Of one that has ended meanwhile nobody wants to know.</summary>
    public static LocalContainer Checked(
        this LocalContainer container, HealthResult result, HealthWatch watch, ClusterTime beganAt, ClusterTime now) =>
        container.Status.State != LocalState.Running ? container
            : container.With(status => status with { Health = (status.Health ?? LocalHealth.Unknown).After(result, watch, beganAt, now) });

    public static LocalContainer Cleared(this LocalContainer container) => container.With(static status => status with { IsClear = true });

    /// <summary>What has happened to it, for people to hear.</summary>
    public static IEnumerable<LocalAction> Between(LocalContainer before, LocalContainer after)
    {
        bool ran = before.Status.State == LocalState.Running, runs = after.Status.State == LocalState.Running;
        if (before.Name != after.Name) yield return LocalAction.Rename;
        if ((before.Spec.Resources, before.Spec.Cgroup, before.Spec.Restart) != (after.Spec.Resources, after.Spec.Cgroup, after.Spec.Restart))
            yield return LocalAction.Update;
        if (before.Status.IsPaused != after.Status.IsPaused) yield return after.Status.IsPaused ? LocalAction.Pause : LocalAction.Unpause;
        if (runs && !ran) yield return LocalAction.Start;
        if (runs && after.Status.Health is { State: not LocalHealthState.Starting } health && health.State != before.Status.Health?.State)
            yield return LocalAction.Health;
        if (ran && !runs) yield return LocalAction.Die;
        if (ran && !runs && before.Status.IsStopped) yield return LocalAction.Stop;
    }

    /// <summary>After a restart of the daemon: what is remembered meets what the machine has.</summary>
    /// <param name="container">As it was stored.</param>
    /// <param name="found">Null: nothing.</param>
    /// <param name="isNewBoot">The machine itself was restarted.</param>
    /// <param name="now">Also of an end that nobody saw.</param>
    public static LocalContainer Adopt(this LocalContainer container, RuntimeTask? found, bool isNewBoot, ClusterTime now)
    {
        container = container.With(static status => status with { IsClear = false });
        switch (container.Status.State)
        {
            case LocalState.Starting or LocalState.Restarting when found?.State is RuntimeTaskState.Running or RuntimeTaskState.Stopped:
                // If it has ended, waiting for that ends at once.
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

    private static LocalContainer OnItsNetworks(this LocalContainer container) => container.Attached(container.Places, container.Status.Addresses);

    /// <summary>For who reads what the last run has printed: as long as it takes, unless somebody waits for what comes next.</summary>
    private static TimeSpan PatienceOf(LocalStatus status) =>
        status is { IsStopped: false, State: LocalState.Exited or LocalState.Removing } ? Timeout.InfiniteTimeSpan : ReadersPatience;

    private static LocalContainer EndOrRestart(this LocalContainer container, int exitCode, TimeSpan ran, ClusterTime now)
    {
        LocalStatus before = container.Status;
        bool isRestarted = !before.IsStopped && container.Spec.Restart switch
        {
            LocalRestart.Always or LocalRestart.UnlessStopped => true,
            LocalRestart.OnFailure => exitCode != 0 && (container.Spec.RestartAttempts == 0 || before.Restarts < container.Spec.RestartAttempts),
            _ => false,
        };
        LocalContainer ended = container.End(exitCode, now);
        if (!isRestarted) return ended;
        TimeSpan delay = ran >= GoodRun || before.RestartDelay == TimeSpan.Zero ? FirstDelay
            : before.RestartDelay < LongestDelay / 2 ? 2 * before.RestartDelay : LongestDelay;
        return ended.With(status => status with
        {
            State = LocalState.Restarting, Restarts = before.Restarts + 1, RestartDelay = delay, NextStartAt = now + delay,
        });
    }

    private static LocalContainer End(this LocalContainer container, int exitCode, ClusterTime now) => container.With(status => status with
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

    private static LocalContainer With(this LocalContainer container, Func<LocalStatus, LocalStatus> change) =>
        container with { Status = change(container.Status) };
}
