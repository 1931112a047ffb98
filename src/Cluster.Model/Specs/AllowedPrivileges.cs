namespace Cluster.Model.Specs;

/// <summary>What a node may allow containers, which none does by itself.</summary>
public static class NodeGrants
{
    public const string Privileged = "privileged", Devices = "devices";

    public static readonly IReadOnlyList<string> All = [Privileged, Devices];
}
