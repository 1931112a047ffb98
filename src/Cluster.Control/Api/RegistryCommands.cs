using Cluster.Model.Parsing;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>
/// Commands on the cluster's registry settings. There are few registries, so they are part of the cluster record.
/// </summary>
public static class RegistryCommands
{
    private const int MaxRegistries = 50;

    public static readonly RequestKind<ClusterRecord> SetRequest = ClusterCommands.UpdateRequest with { Operation = "registry.set" };

    public static readonly RequestKind<ClusterRecord> RemoveRequest = ClusterCommands.UpdateRequest with { Operation = "registry.remove" };

    /// <summary>Fills in the fields that the caller omitted from the stored settings.</summary>
    public static Registry Complete(ClusterRecord? cluster, Registry registry)
    {
        if (cluster?.Registries.FirstOrDefault(other => other.Name == registry.Name) is not { } known) return registry;
        return registry with
        {
            User = registry.User.Length > 0 ? registry.User : known.User,
            Password = registry.User.Length > 0 || registry.Password.Length > 0 ? registry.Password : known.Password,
            Roots = registry.Roots.Length > 0 ? registry.Roots : known.Roots,
            Mirrors = registry.Mirrors.IsEmpty ? known.Mirrors : registry.Mirrors,
            IsInsecure = registry.IsInsecure || known.IsInsecure,
        };
    }

    public static Result<ClusterRecord> Set(WorkingTransaction transaction, Registry registry)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        if (RegistryName.Parse(registry.Name) is { Error: { } nameless }) return nameless;
        registry = Complete(cluster, registry);
        if (RegistryValidator.Validate(registry) is { } error) return error;
        if (cluster.FeatureLevel < FeatureLevels.Second
            && (registry.IsInsecure || registry.User == Registry.IdentityTokenUser))
        {
            string kind = registry.IsInsecure ? "insecure registries" : "identity tokens";
            return FeatureLevels.TooLow($"the cluster cannot store {kind}");
        }

        ValueList<Registry> registries = Without(cluster, registry.Name).Append(registry)
            .OrderBy(other => other.Name, StringComparer.Ordinal).ToValueList();
        if (registries.Count > MaxRegistries)
            return ClusterError.FailedPrecondition($"the cluster already has the maximum of {MaxRegistries} registries: remove one first");
        if (registries != cluster.Registries) transaction.Put(cluster with { Registries = registries });
        return transaction.Cluster!;
    }

    public static Result<ClusterRecord> Remove(WorkingTransaction transaction, string name)
    {
        if (transaction.Cluster is not { } cluster) return ClusterCommands.NoCluster;
        ValueList<Registry> rest = Without(cluster, name).ToValueList();
        if (rest.Count == cluster.Registries.Count) return ClusterError.NotFound($"the cluster has no login for {name}");
        transaction.Put(cluster with { Registries = rest });
        return transaction.Cluster!;
    }

    private static IEnumerable<Registry> Without(ClusterRecord cluster, string name) => cluster.Registries.Where(registry => registry.Name != name);
}
