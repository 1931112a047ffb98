namespace Cluster.Model.Health;

/// <summary>The judgement of a service. The dashboard gets the names in lower case.</summary>
public enum HealthState
{
    /// <summary>Tasks are missing, and nothing speaks against their start. For a job: its run is in progress.</summary>
    Starting,
    Ready,

    /// <summary>Some tasks are ready, and others have a fault.</summary>
    Degraded,

    /// <summary>No task is ready, because of a fault or although one was.</summary>
    Down,

    /// <summary>It has nothing to run now.</summary>
    Finished,
}

/// <summary>The reason for a <see cref="HealthState"/>. The dashboard gets the names in lower case.</summary>
public enum ServiceCondition
{
    Starting,
    Running,
    Degraded,
    NotRunning,
    Waiting,
    Updating,
    UpdatePaused,
    UpdateFailed,

    /// <summary>It has scaled itself to zero.</summary>
    Idle,
    NoTasks,
    Removing,

    /// <summary>A migration that a rollback did not run.</summary>
    Skipped,
    Scheduled,
    NeverRun,
    JobRunning,
    JobFailed,
    Completed,
}
