namespace Cluster.Model.Doctor;

/// <summary>What both the host checks and the setup over SSH require of a machine.</summary>
public static class HostRequirements
{
    /// <summary>The routing mesh needs the egress hook of nftables.</summary>
    public static readonly Version MinKernel = new(5, 16);
}
