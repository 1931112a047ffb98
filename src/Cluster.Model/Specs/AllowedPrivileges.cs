namespace Cluster.Model.Specs;

/// <summary>The privileges that a node can allow containers. None is allowed by default.</summary>
public static class AllowedPrivileges
{
    public const string Privileged = "privileged", Devices = "devices";

    public static readonly IReadOnlyList<string> All = [Privileged, Devices];
}
