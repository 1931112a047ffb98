using Cluster.Model.Objects;

namespace Cluster.Model.Placement;

/// <summary>Tells whether a cluster has nodes of several architectures, so that an image's platforms matter.</summary>
public static class NodeArchitectures
{
    /// <summary>Returns a text such as "amd64 and arm64", or null if all nodes have the same architecture.</summary>
    public static string? DescribeIfMixed(IEnumerable<NodeRecord> nodes)
    {
        string[] names =
        [
            .. nodes
                .Where(static node => !node.Status.HasLeft && node.Description.Architecture.Length > 0)
                .Select(static node => PlatformNames.Architecture(node.Description.Architecture))
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
        return names.Length > 1 ? string.Join(" and ", names) : null;
    }
}
