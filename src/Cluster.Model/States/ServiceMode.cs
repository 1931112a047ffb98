namespace Cluster.Model.States;

public enum ServiceMode { Replicated, Global, ReplicatedJob, GlobalJob }

public static class ServiceModes
{
    /// <summary>Whether the service's tasks run to completion, once for each run of the job.</summary>
    public static bool IsJob(this ServiceMode mode) => mode is ServiceMode.ReplicatedJob or ServiceMode.GlobalJob;

    /// <summary>Whether the service has a slot for each node.</summary>
    public static bool IsGlobal(this ServiceMode mode) => mode is ServiceMode.Global or ServiceMode.GlobalJob;
}

/// <summary>Whether a run that is due is skipped or replaces the one still in progress.</summary>
public enum OverlapPolicy { Skip, Replace }

/// <summary>Whether missed runs are made up by a single run as soon as possible, or skipped.</summary>
public enum MissedRunPolicy { Run, Skip }

/// <summary>
/// The state of a job's run. Cancelled means that another run replaced it; Skipped means that it never started.
/// </summary>
public enum JobRunState { Running, Completed, Failed, Cancelled, Skipped }

/// <summary>
/// The condition that a dependency must meet: one task has started, one task is running (which implies healthy), or all
/// tasks have succeeded.
/// </summary>
public enum DependencyCondition { Started, Healthy, Completed }

public enum RestartCondition { None, OnFailure, Any }

public enum PortProtocol { Tcp, Udp, Sctp }

public enum PublishMode { Ingress, Host }

public enum MountType { Bind, Volume, Tmpfs, Image, Cluster }

public enum EndpointMode { Vip, Dnsrr }

public enum UpdateOrder { StopFirst, StartFirst }

public enum UpdateStrategy { Rolling, Canary, BlueGreen }

public enum UpdateFailureAction { Pause, Continue, Rollback }

/// <summary>The state of a service's last update, with Swarm's names.</summary>
public enum UpdateState { Updating, Paused, Completed, RollbackStarted, RollbackPaused, RollbackCompleted }

/// <summary>Distinguishes secrets from configs. A config's content may be shown; a secret's never is.</summary>
public enum SecretKind { Secret, Config }
