namespace Cluster.Agent.Local;

/// <summary>How far a container of this machine is.</summary>
public enum LocalState
{
    /// <summary>It never ran.</summary>
    Created,

    /// <summary>Somebody has asked for it.</summary>
    Starting,
    Running,

    /// <summary>It has ended, and starts again by itself.</summary>
    Restarting,
    Exited,
    Removing,
}

/// <summary>The networks of a container with its names there, and its addresses on those that only this machine has.</summary>
public readonly record struct LocalPlaces(ValueList<AttachedAddress> Addresses, ValueList<NetworkAttachment> Networks);

public sealed record LocalStatus
{
    public LocalState State { get; init; }

    /// <summary>Of the last time; none: it never ran.</summary>
    public ClusterTime StartedAt { get; init; }

    public ClusterTime FinishedAt { get; init; }

    public int ExitCode { get; init; }

    public bool WasOutOfMemory { get; init; }

    /// <summary>Why it could not be started.</summary>
    public string Error { get; init; } = "";

    /// <summary>By itself, since somebody started it.</summary>
    public int Restarts { get; init; }

    /// <summary>Before the next start by itself.</summary>
    public TimeSpan RestartDelay { get; init; }

    public ClusterTime NextStartAt { get; init; }

    /// <summary>Somebody wants it to be stopped.</summary>
    public bool IsStopped { get; init; }

    /// <summary>And then to run again. Not stored: who wants that has gone with the daemon.</summary>
    public bool IsStartedAgain { get; init; }

    /// <summary>Its processes wait until somebody resumes them.</summary>
    public bool IsPaused { get; init; }

    /// <summary>0 unless it runs.</summary>
    public int Pid { get; init; }

    /// <summary>Its own, while it runs.</summary>
    public ValueList<string> Addresses { get; init; } = [];

    /// <summary>The networks that it is on while it runs. Not stored: after a restart nobody knows.</summary>
    public LocalPlaces Attached { get; init; }

    /// <summary>Of the last run; null: nobody checks it.</summary>
    public LocalHealth? Health { get; init; }

    /// <summary>Nothing of its last run is left but files and log. Not stored: after a restart nobody knows.</summary>
    public bool IsClear { get; init; }
}
