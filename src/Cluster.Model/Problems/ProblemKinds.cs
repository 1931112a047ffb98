namespace Cluster.Model.Problems;

/// <summary>The kinds of problems. They are part of the API and of the metrics; docs/problems.md describes each.</summary>
public static class ProblemKinds
{
    public const string NodeDown = "node-down";
    public const string NodeCannotStartTasks = "node-cannot-start-tasks";
    public const string DiskFilling = "disk-filling";
    public const string HighCpu = "high-cpu";
    public const string NodePressure = "node-pressure";
    public const string BrokenPath = "broken-path";
    public const string QuorumAtRisk = "quorum-at-risk";

    /// <summary>Never stored, because that takes a leader. The manager that is asked reports it.</summary>
    public const string QuorumLost = "quorum-lost";

    public const string MissingReplicas = "missing-replicas";
    public const string MisplacedTask = "misplaced-task";
    public const string CrashLoop = "crash-loop";
    public const string NoPrimary = "no-primary";
    public const string OperationHeld = "operation-held";
    public const string MembersShareNode = "members-share-node";
    public const string OutOfMemory = "out-of-memory";
    public const string TaskEvicted = "task-evicted";
    public const string AddressMissing = "address-missing";
    public const string FailingRequests = "failing-requests";
    public const string FailingTask = "failing-task";
    public const string DeployFailed = "deploy-failed";
    public const string GitSyncFailed = "git-sync-failed";
    public const string ImportInterrupted = "import-interrupted";
    public const string JobFailed = "job-failed";
    public const string JobOverdue = "job-overdue";
    public const string BackupFailed = "backup-failed";
    public const string BackupOverdue = "backup-overdue";
    public const string BackupIncomplete = "backup-incomplete";
    public const string DrillFailed = "drill-failed";
    public const string ReplicaStale = "replica-stale";
    public const string DataMissing = "data-missing";
    public const string WritesLost = "writes-lost";
    public const string CertificateNotRenewed = "certificate-not-renewed";

    /// <summary>The kinds that are stored, and so can alert.</summary>
    public static IReadOnlyList<string> Stored { get; } =
    [
        NodeDown,
        NodeCannotStartTasks,
        DiskFilling,
        HighCpu,
        NodePressure,
        BrokenPath,
        QuorumAtRisk,
        MissingReplicas,
        MisplacedTask,
        CrashLoop,
        NoPrimary,
        OperationHeld,
        MembersShareNode,
        OutOfMemory,
        TaskEvicted,
        AddressMissing,
        FailingRequests,
        FailingTask,
        DeployFailed,
        GitSyncFailed,
        ImportInterrupted,
        JobFailed,
        JobOverdue,
        BackupFailed,
        BackupOverdue,
        BackupIncomplete,
        DrillFailed,
        ReplicaStale,
        DataMissing,
        WritesLost,
        CertificateNotRenewed,
    ];
}
