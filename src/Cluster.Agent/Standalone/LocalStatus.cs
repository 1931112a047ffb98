namespace Cluster.Agent.Standalone;

/// <summary>The lifecycle state of a standalone container.</summary>
public enum LocalState
{
    /// <summary>The container has never run.</summary>
    Created,

    /// <summary>A start was requested.</summary>
    Starting,
    Running,

    /// <summary>The container has exited and will restart automatically.</summary>
    Restarting,
    Exited,
    Removing,
}

/// <summary>A container's networks with its names on them, and its addresses on local networks.</summary>
public readonly record struct LocalPlaces(ValueList<AttachedAddress> Addresses, ValueList<NetworkAttachment> Networks);

public sealed record LocalStatus
{
    public LocalState State { get; init; }

    /// <summary>The time of the last start. None if the container never ran.</summary>
    public ClusterTime StartedAt { get; init; }

    public ClusterTime FinishedAt { get; init; }

    public int ExitCode { get; init; }

    public bool WasOutOfMemory { get; init; }

    /// <summary>The reason why the container could not be started.</summary>
    public string Error { get; init; } = "";

    /// <summary>The number of automatic restarts since the last manual start.</summary>
    public int Restarts { get; init; }

    /// <summary>The delay before the next automatic restart.</summary>
    public TimeSpan RestartDelay { get; init; }

    public ClusterTime NextStartAt { get; init; }

    /// <summary>A stop was requested.</summary>
    public bool IsStopped { get; init; }

    /// <summary>The container's anonymous volumes are removed with it.</summary>
    public bool RemovesVolumes { get; init; }

    /// <summary>The stop is part of a restart request. Not stored: the request ends with the daemon.</summary>
    public bool IsStartedAgain { get; init; }

    /// <summary>The stop is a kill request, which causes no stop event. Not stored.</summary>
    public bool IsKilled { get; init; }

    /// <summary>The container's processes are frozen until it is resumed.</summary>
    public bool IsPaused { get; init; }

    /// <summary>0 unless the container is running.</summary>
    public int Pid { get; init; }

    /// <summary>The container's own addresses, while it runs.</summary>
    public ValueList<string> Addresses { get; init; } = [];

    /// <summary>
    /// The networks that the running container is attached to. Not stored: they are unknown after a restart.
    /// </summary>
    public LocalPlaces Attached { get; init; }

    /// <summary>The health of the last run. Null if there is no health check.</summary>
    public LocalHealth? Health { get; init; }

    /// <summary>Only files and the log remain of the last run. Not stored: this is unknown after a restart.</summary>
    public bool IsClear { get; init; }
}
