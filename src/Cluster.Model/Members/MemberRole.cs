namespace Cluster.Model.Members;

/// <summary>What a task is in its set of members. The numbers are sent to nodes.</summary>
public enum MemberRole
{
    None = 0,

    /// <summary>A member without a primary check.</summary>
    Peer = 1,

    /// <summary>It is not the primary, or a node has given it up as lost. Nodes reset the connections that reached it through its service.</summary>
    Standby = 2,
    Primary = 3,
}
