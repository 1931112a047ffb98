using Cluster.Api.V1;

namespace Cluster.Setup.Maintenance;

/// <summary>Decides whether a node needs a package, and can take it.</summary>
/// <param name="packages">The version to install.</param>
/// <param name="featureLevel">The cluster's feature level.</param>
/// <param name="allowsDowngrade">Whether the user has asked for an older version.</param>
internal sealed class UpgradeRules(PackageSet packages, int featureLevel, bool allowsDowngrade)
{
    /// <summary>A node that runs the version and can start tasks needs no SSH address, and no second look.</summary>
    public bool IsDone(Node node) =>
        node.Description.EngineVersion == packages.Version.Text
        && node.Status.State == NodeState.Ready
        && node.Description.TaskObstacle.Length == 0;

    /// <summary>Returns why the node cannot be upgraded, or null.</summary>
    public string? FindObstacle(Node node, HostFacts facts)
    {
        string name = node.Spec.Name;
        if (facts.IsFromArchive || !facts.HasApt)
        {
            return $"node {name} was not installed with apt: upgrade it by hand, and add --skip {name}";
        }

        if (packages.For(facts.Architecture) is null)
        {
            return $"node {name}: {packages.DescribeMissing(facts.Architecture)}";
        }

        PackageVersion version = packages.Version;
        if (!version.IsOlderThan(node.Description.EngineVersion))
        {
            return null;
        }

        if (version.FeatureLevel < featureLevel)
        {
            return $"the cluster is at feature level {featureLevel}, which version {version} cannot read: "
                + "to downgrade, restore a backup from before the upgrade";
        }

        return allowsDowngrade
            ? null
            : $"node {name} runs {node.Description.EngineVersion}, which is newer than {version}: add --allow-downgrade";
    }
}
