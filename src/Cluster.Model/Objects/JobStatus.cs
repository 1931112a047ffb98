namespace Cluster.Model.Objects;

/// <summary>Tracks the runs of a job. Each run executes all of the job's slots again.</summary>
public sealed record JobStatus
{
    /// <summary>
    /// The store version at which the last run started, or 0 if none has. Older tasks belong to an earlier run.
    /// </summary>
    public ulong Run { get; init; }

    public ClusterTime StartedAt { get; init; }

    /// <summary>The time of the next scheduled run. None if a user has to start it.</summary>
    public ClusterTime NextAt { get; init; }

    /// <summary>The reason why the last scheduled run did not start. Empty if it started.</summary>
    public string Message { get; init; } = "";

    /// <summary>The most recent runs, including skipped ones, and those that <see cref="JobOutcomes"/> needs; oldest first.</summary>
    public ValueList<JobRun> Runs { get; init; } = [];

    /// <summary>The last run that started. Null if none has, or if it has dropped out of the history.</summary>
    public JobRun? Present => Run == 0 ? null : Runs.FirstOrDefault(run => run.Run == Run);

    /// <summary>Whether the task belongs to the last run.</summary>
    public bool Includes(TaskRecord task) => task.Meta.CreatedVersion >= Run;
}

/// <summary>The outcome of one run of a job, or the reason why the run did not start.</summary>
public sealed record JobRun
{
    /// <summary>As in <see cref="JobStatus.Run"/>. 0 if the run never started.</summary>
    public ulong Run { get; init; }

    /// <summary>The scheduled time. None if a user or a spec change triggered the run.</summary>
    public ClusterTime DueAt { get; init; }

    /// <summary>None if the run never started.</summary>
    public ClusterTime StartedAt { get; init; }

    /// <summary>None while the run is in progress.</summary>
    public ClusterTime EndedAt { get; init; }

    public JobRunState State { get; init; }

    /// <summary>The number of tasks that succeeded, including on a retry. Counted when the run ends.</summary>
    public int Succeeded { get; init; }

    /// <summary>The number of tasks that failed and are no longer retried.</summary>
    public int Failed { get; init; }

    /// <summary>The reason why the run did not succeed or never started.</summary>
    public string Message { get; init; } = "";
}
