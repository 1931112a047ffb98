namespace Cluster.Control.Protection;

/// <summary>A way in which something can be unprotected.</summary>
/// <param name="Name">Part of the API.</param>
/// <param name="Risk">What can happen.</param>
/// <param name="ComposeKey">The same fix in a Compose file, because the next deployment undoes a change of a stack's service.</param>
public sealed record GapKind(string Name, string Risk, string ComposeKey = "")
{
    public static readonly GapKind ProductionOff = new(
        "production-off",
        "the safe defaults are off, such as the snapshot before a migration and the refusal of undeclared data"
    );

    public static readonly GapKind FewManagers = new(
        "few-managers",
        "with fewer than three managers, the failure of one stops all changes, repairs and replicated volumes"
    );

    public static readonly GapKind ClearTraffic = new(
        "clear-traffic",
        "the traffic of containers between nodes, including decrypted HTTPS, can be read on the network"
    );

    public static readonly GapKind NoReceiver = new("no-receiver", "nobody is told of the cluster's problems");

    public static readonly GapKind ReceiverPaused = new(
        "receiver-paused",
        "it gets no alerts or heartbeats since a restore"
    );

    public static readonly GapKind GitPaused = new("git-paused", "no commit is deployed since a restore");

    public static readonly GapKind NoBackupSchedule = new(
        "no-backup-schedule",
        "deleted data or a lost cluster cannot be restored"
    );

    public static readonly GapKind NoBackup = new("no-backup", "no backup has completed, so nothing can be restored");

    public static readonly GapKind LocalRepository = new(
        "local-repository",
        "the backups are on a node's own disk, and are lost together with the data"
    );

    public static readonly GapKind NotBackedUp = new("not-backed-up", "the backups leave this data out");

    public static readonly GapKind NoDrillSchedule = new(
        "no-drill-schedule",
        "backups can become unusable without anybody noticing"
    );

    public static readonly GapKind NoPassedDrill = new(
        "no-passed-drill",
        "no restore drill has shown that the backups can be restored"
    );

    public static readonly GapKind SingleCopy = new(
        "single-copy",
        "if its node fails, its service stops, and the writes since the last backup may be lost"
    );

    public static readonly GapKind NoFailover = new(
        "no-failover",
        "no node with a replica meets its service's constraints, so the service stops if its node fails",
        "deploy.placement.constraints"
    );

    public static readonly GapKind EphemeralData = new(
        "ephemeral-data",
        "the next task starts without these files. USE is exclusive, shared, or scratch if they can be lost",
        "a named volume with x-cluster-data"
    );

    public static readonly GapKind UndeclaredData = new(
        "undeclared-data",
        "two tasks may write to it at once, or its data may split. USE is exclusive, shared, or scratch if it can be lost",
        "x-cluster-data"
    );

    public static readonly GapKind UntrustedCertificate = new(
        "untrusted-certificate",
        "browsers do not trust its certificate"
    );

    public static readonly GapKind PlainHttp = new("plain-http", "passwords and cookies can be sent without TLS");

    public static readonly GapKind NoHealthCheck = new(
        "no-health-check",
        "a task that hangs keeps getting requests, and a broken update counts as a success",
        "healthcheck"
    );

    public static readonly GapKind NoMemoryLimit = new(
        "no-memory-limit",
        "one task can take the memory of all others on its node",
        "deploy.resources.limits.memory"
    );

    public static readonly GapKind UpdateDowntime = new(
        "update-downtime",
        "each update stops the only task before its replacement starts",
        "deploy.update_config.order"
    );

    public static readonly GapKind NoRollback = new(
        "no-rollback",
        "a failed update stays in place until somebody rolls it back",
        "deploy.update_config.failure_action"
    );

    public static readonly GapKind EndlessRetries = new(
        "endless-retries",
        "a failing run is retried without end, and blocks later runs",
        "deploy.restart_policy.max_attempts"
    );
}
