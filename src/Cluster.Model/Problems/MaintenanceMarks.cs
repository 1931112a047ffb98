namespace Cluster.Model.Problems;

/// <summary>What <c>cluster upgrade</c> and <c>node reboot</c> store, and by which the leader expects an outage.</summary>
public static class MaintenanceMarks
{
    /// <summary>The config that exists from just before a node's restart until the services have recovered.</summary>
    public const string BaselineConfig = "cluster-maintenance-baseline";

    /// <summary>The label of that config with the id of the node.</summary>
    public const string NodeLabel = "node";

    /// <summary>The config that the command updates every few seconds while it runs.</summary>
    public const string LockConfig = "cluster-maintenance-lock";
}
